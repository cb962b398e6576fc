// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"sync"
)

var notes struct {
	sync.Mutex
	given map[string]bool
}

// Note reports a text that squall shows if the run fails. A process reports each text once.
func Note(format string, parts ...interface{}) {
	text := fmt.Sprintf(format, parts...)
	notes.Lock()
	defer notes.Unlock()
	if notes.given[text] {
		return
	}
	if notes.given == nil {
		notes.given = map[string]bool{}
	}
	notes.given[text] = true
	Report(Fields{"type": "note", "text": text})
	Flush() // the process may be about to end
}
