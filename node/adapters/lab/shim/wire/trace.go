// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
)

// Facts tell squall what a line means. node/output/line_facts.h lists the types.
type Facts struct {
	Type      string `json:"squall"`
	Operation string `json:"subject,omitempty"` // of a clerk, such as "c3/17"
	Peer      string `json:"peer,omitempty"`
	Index     int    `json:"number,omitempty"`
}

// Trace prints a line that the account of a failure may quote, followed by a tab and its facts. It
// goes to stderr, so that it keeps its place among the solution's own lines, the last of which may
// be unfinished.
func Trace(facts Facts, format string, parts ...interface{}) {
	text := strings.ReplaceAll(fmt.Sprintf(format, parts...), "\n", " ")
	if facts.Operation != "" {
		text = facts.Operation + ": " + text
	}
	encoded, err := json.Marshal(facts)
	Check(err)
	fmt.Fprintf(os.Stderr, "\n%.10000s\t%s\n", text, encoded)
}
