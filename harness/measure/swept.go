package measure

import (
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/internal/parameter"
)

// sweptKeys returns the parameters in which alone two workloads of the store differ, separated by commas. Two values
// of work count whatever else differs.
func sweptKeys(loads []workload.Load) string {
	var keys []string
	values := map[[2]string]string{} // by the key and the rest of the name
	for _, l := range loads {
		mix, ok := l.(*oltp.Load)
		if !ok {
			continue
		}
		for _, spec := range mix.Parameters() {
			rest, value := parameter.Cut(parameter.Complete(mix.Name(), mix.Parameters()), spec.Key)
			if spec.Key == oltp.WorkKey {
				rest = ""
			}
			at := [2]string{spec.Key, rest}
			if other, seen := values[at]; seen && other != value && !slices.Contains(keys, spec.Key) {
				keys = append(keys, spec.Key)
			}
			values[at] = value
		}
	}
	return strings.Join(keys, ",")
}
