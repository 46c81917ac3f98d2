//go:build !darwin

package host

func fastCPUs() int { return 0 }
