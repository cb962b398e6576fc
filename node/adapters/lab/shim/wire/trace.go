// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"os"
)

// Trace prints a step on the way of a clerk's operation, such as "c3/17". The account of a failure
// quotes these lines. The solution may have left its own last line unfinished.
func Trace(operation, format string, parts ...interface{}) {
	fmt.Fprintf(os.Stderr, "\n%s: %s\n", operation, fmt.Sprintf(format, parts...))
}
