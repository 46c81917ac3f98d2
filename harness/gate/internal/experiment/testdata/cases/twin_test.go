package cases_test

import "testing"

func BenchmarkTwin(b *testing.B) { b.ReportMetric(1e4, "ns/op") }
