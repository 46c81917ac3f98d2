//go:build !darwin

package limits

func fastCPUs() int { return 0 }
