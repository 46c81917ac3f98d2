package inspect

// A Kind is the interface that a user's engine is meant to have.
type Kind int

const (
	Manager   Kind = iota // core.Manager
	Sessions              // core.SessionManager
	Timestamp             // timestamp.Engine
	Xids                  // xids.Engine
)

// Recognize returns the kind of an engine's type. If the type fits none, it returns the nearest, so that an error can
// name the methods to change. has reports whether the type has a method. fits reports whether it implements the
// interface of Manager or of Sessions.
func Recognize(has func(method string) bool, fits func(Kind) bool) Kind {
	opens := has("Open") && !has("Begin")
	switch {
	case fits(Manager):
		return Manager
	case opens && fits(Sessions):
		return Sessions
	case has("StartRead") || has("EndRead") || has("Discardable"):
		return Timestamp
	case has("Sees"):
		return Xids
	case opens:
		return Sessions
	case !has("Ordered") && !has("PeekNext"):
		return Xids
	}
	return Manager
}
