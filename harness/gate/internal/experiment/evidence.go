package experiment

// Evidence returns the e-value of k heads in n coin flips. It tests a fair coin against a coin whose
// probability p of heads is uniform on (1/2, 1):
//
//	E = 2^n ∫ 2 p^k (1-p)^(n-k) dp,  p from 1/2 to 1
//	  = 2^(n+1) · B(k+1, n-k+1) · (1 - I_{1/2}(k+1, n-k+1))
//
// where B is the beta function, I the regularised incomplete one (a Beta(1, 1)
// prior, truncated to p > 1/2). If the coin is fair, or favours tails, E is a
// nonnegative (super)martingale that begins at 1, so the chance that it ever
// reaches c is at most 1/c (Ville 1939).
//
// For integers both functions are sums of binomials:
//
//	E = Σ_{j=0..k} C(n+1, j) / ((n+1) C(n, k))
//
// The sum runs from j = k downward and computes each term from the previous one, in O(k) time and
// without cancellation. Evidence requires 0 <= k <= n <= 1000; for larger n it overflows to +Inf if
// all flips are heads.
func Evidence(k, n int) float64 {
	term := float64(n+1) / float64(n+1-k) // C(n+1, k) / C(n, k)
	sum := 0.0
	for j := k; j >= 0; j-- {
		sum += term
		term *= float64(j) / float64(n+2-j) // C(n+1, j-1) / C(n+1, j)
	}
	return sum / float64(n+1)
}
