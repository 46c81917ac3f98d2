//go:build sim

package base

const simBuild = true
