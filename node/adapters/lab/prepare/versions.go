// SPDX-License-Identifier: Apache-2.0

package main

import "fmt"

// The minor version of Go that added each package of the standard library.
var addedIn = map[string]int{
	"crypto/ecdh": 20,
	"cmp":         21, "log/slog": 21, "maps": 21, "slices": 21, "testing/slogtest": 21,
	"go/version": 22, "math/rand/v2": 22,
	"iter": 23, "structs": 23, "unique": 23,
	"crypto/hkdf": 24, "crypto/mlkem": 24, "crypto/pbkdf2": 24, "crypto/sha3": 24, "weak": 24,
	"testing/synctest": 25,
}

// checkVersion names what this Go lacks, where the compiler would be silent or misleading.
// `language` is the version in the solution's go.mod.
func (c *copier) checkVersion(language int) error {
	have := c.tools.version
	needs := func(version int, why string) error {
		return fmt.Errorf("This solution needs Go 1.%d, and the go on PATH is 1.%d. %s",
			version, have, why)
	}
	for _, source := range c.sources {
		for _, spec := range source.syntax.Imports {
			if name := importPath(spec); addedIn[name] > have && c.external[name] {
				return needs(addedIn[name], fmt.Sprintf("%s imports the package %s.", source.path, name))
			}
		}
	}
	if language < 22 || have >= 22 {
		return nil
	}
	for _, source := range c.sources {
		if place := source.capturedLoopVariable(); place != "" {
			return needs(language, fmt.Sprintf("The loop at %s would behave differently.", place))
		}
	}
	return nil
}
