package format

// PlainCalls is what a variant with only sessions lacks, in the lists of skipped work.
const PlainCalls = "core.Manager"

// Vacuum is what an engine without Horizon or Discardable lacks in the same lists.
const Vacuum = "a vacuum"

// Commits is what a case lacks in the same lists if none of its transactions has succeeded.
const Commits = "a commit in each sample"

// Features lists the interfaces of package core whose lack a recommendation names, and what each offers.
var Features = []struct{ Interface, Offers string }{
	{PlainCalls, "Status"}, {"core.GroupCommitter", "savepoints"}, {"core.KeyReserver", "unique keys"},
	{"core.Retainer", "shared snapshots"}, {"core.Pinner", "pins"}, {"core.Recoverer", "recovery"},
	{"core.Serializer", "serializable transactions"},
}

// SimplerRoute is the remedy for a manager that cannot implement core.Retainer.
const SimplerRoute = "give it the methods of go doc xidlab/core/xids.Engine instead"

// NoVacuumCheck says what the checks leave out on a manager that is no core.Retainer.
const NoVacuumCheck = "whether the vacuum keeps the rows of open snapshots (add core.Retainer, or " + SimplerRoute + ")"
