package measure

import (
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/verdict/costs"
)

// What xbench run -costs takes. A verdict takes five undisturbed slices of each
// row; on a machine that others use too, many more must be measured for that, and
// short ones, so that some are undisturbed.
const (
	costsDuration      = 150 * time.Second
	quickCostsDuration = 20 * time.Second

	costsSlices      = 50
	quickCostsSlices = 10
)

// measureCosts is what -costs decides itself.
func measureCosts(c *Config, cfg *sample.Config) {
	cfg.Threads = costs.Threads(len(cfg.CPUs))
	cfg.Wanted, cfg.Untimed = costs.Wanted, true
	cfg.ReadReferences = true
	if cfg.Slices == 0 {
		cfg.Slices = costsSlices
		if c.Quick {
			cfg.Slices = quickCostsSlices
		}
	}
}
