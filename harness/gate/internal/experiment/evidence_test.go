package experiment

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/integrate/quad"
	"gonum.org/v1/gonum/mathext"
)

// TestEvidenceIsTheIntegral compares the sum of binomials with what it stands for,
// computed in two other ways: the integral over the prior, numerically, and the
// closed form with beta functions.
func TestEvidenceIsTheIntegral(t *testing.T) {
	for n := range 201 {
		for k := 0; k <= n; k += 1 + n/20 {
			got := Evidence(k, n)
			heads, tails := float64(k), float64(n-k)
			integral := quad.Fixed(func(p float64) float64 {
				return 2 * math.Exp(float64(n)*math.Ln2+heads*math.Log(p)+tails*math.Log1p(-p))
			}, 0.5, 1, 200, nil, 0)
			a, b := heads+1, tails+1
			// 1 - I_{1/2}(a, b) = I_{1/2}(b, a), without the cancellation
			closed := math.Exp(float64(n+1)*math.Ln2+mathext.Lbeta(a, b)) * mathext.RegIncBeta(b, a, 0.5)
			for name, want := range map[string]float64{"integral": integral, "closed form": closed} {
				if math.Abs(got-want) > 1e-8*want {
					t.Errorf("%d of %d: %v, the %s is %v", k, n, got, name, want)
				}
			}
		}
	}
	for _, c := range []struct {
		k, n int
		want float64
	}{{0, 0, 1}, {6, 6, 127. / 7}, {7, 7, 255. / 8}, {13, 13, 16383. / 14}, {MostBlocks, MostBlocks, math.Exp2(1001) / 1001}} {
		if got := Evidence(c.k, c.n); math.Abs(got-c.want) > 1e-12*c.want {
			t.Errorf("%d of %d: %v, want %v", c.k, c.n, got, c.want)
		}
	}
}

// TestEvidenceIsAMartingale: if the coin is fair, the expectation of the next
// value is the last one.
func TestEvidenceIsAMartingale(t *testing.T) {
	for n := range 300 {
		for k := range n + 1 {
			now, next := Evidence(k, n), (Evidence(k, n+1)+Evidence(k+1, n+1))/2
			if math.Abs(now-next) > 1e-9*now {
				t.Fatalf("%d of %d: %v, and then %v on average", k, n, now, next)
			}
		}
	}
}

// crossing returns the chance that evidence reaches c within n fair coins, exactly:
// by the distribution of heads among the sequences that have not reached it.
func crossing(evidence func(k, n int) float64, c float64, n int) (p float64) {
	alive := []float64{1}
	for i := 1; i <= n; i++ {
		next := make([]float64, i+1)
		for k, q := range alive {
			next[k] += q / 2
			next[k+1] += q / 2
		}
		for k := range next {
			if evidence(k, i) >= c {
				p += next[k]
				next[k] = 0
			}
		}
		alive = next
	}
	return p
}

// TestVille: the chance that a fair coin ever shows so much evidence is below the
// bound, and not far below, or the evidence would be worth little. A p-value that
// is looked at after each coin has no such bound.
func TestVille(t *testing.T) {
	for _, c := range []float64{2, 20, 1000, 3000} {
		for _, n := range []int{7, 50, 200} {
			if p := crossing(Evidence, c, n); p > 1/c {
				t.Errorf("evidence %v within %d coins: chance %v, the bound is %v", c, n, p, 1/c)
			}
		}
		if p := crossing(Evidence, c, 200); p < 0.2/c {
			t.Errorf("evidence %v within 200 coins: chance %v; so the bound %v is far off", c, p, 1/c)
		}
	}
	peeking := func(k, n int) float64 { // one over the p-value of a one-sided sign test
		return 1 / mathext.RegIncBeta(float64(max(k, 1)), float64(n-k+1), 0.5)
	}
	if p := crossing(peeking, 20, 200); p < 0.1 {
		t.Errorf("peeking at p < 0.05 is found out in %v of cases: this test shows nothing", p)
	}
}
