package main

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"xidlab/internal/atomicfile"
)

// mutexFolder holds copies of the variants that use a sync.RWMutex, in which that lock is a
// sync.Mutex. They exist only while the step locks is measured, so they cannot fall out of date.
const mutexFolder = "paper/_mutex"

var withRWMutex = []string{"rwmutex", "procarray", "commitcache"}

// mutexFlags are the flags of xbench run that compare the copies with their originals, epoch and sharded.
func mutexFlags() []string {
	names, packages := []string{"epoch", "sharded"}, []string{}
	for _, v := range withRWMutex {
		names, packages = append(names, v, v+"-mutex"), append(packages, v+"-mutex=./"+path.Join(mutexFolder, v))
	}
	return []string{"-with=" + strings.Join(packages, ","), "-variant=" + strings.Join(names, ",")}
}

var toMutex = strings.NewReplacer("sync.RWMutex", "sync.Mutex", ".RLock()", ".Lock()", ".RUnlock()", ".Unlock()")

// writeMutexCopies copies the variants of the tree from into dir.
func writeMutexCopies(from fs.FS, dir string) error {
	for _, v := range withRWMutex {
		if err := os.MkdirAll(filepath.Join(dir, v), 0o777); err != nil {
			return err
		}
		files, _ := fs.Glob(from, "variants/"+v+"/*.go") // the pattern is valid
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			source, err := fs.ReadFile(from, file)
			if err != nil {
				return err
			}
			if err := atomicfile.Write(filepath.Join(dir, v, path.Base(file)), []byte(toMutex.Replace(string(source)))); err != nil {
				return err
			}
		}
	}
	return nil
}
