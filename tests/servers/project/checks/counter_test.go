// SPDX-License-Identifier: Apache-2.0
// The suite of a user, for own_suites_test.py.
package checks

import (
	"io"
	"net"
	"os"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

func ask(t *testing.T, word string) []byte {
	link, err := net.DialTimeout("tcp", "10.77.0.1:7000", time.Second)
	must(t, err)
	defer link.Close()
	_, err = link.Write([]byte(word))
	must(t, err)
	answer, err := io.ReadAll(link)
	must(t, err)
	return answer
}

func TestAdds(t *testing.T) {
	must(t, os.WriteFile("written", ask(t, "add"), 0o644))
}

func TestAnswersQuickly(t *testing.T) {
	for i := 0; i < 20; i++ {
		ask(t, "get")
		time.Sleep(300 * time.Millisecond)
	}
}

func TestKeepsWrites(t *testing.T) {
	time.Sleep(5 * time.Second)
	if string(ask(t, "get")) != "1\n" {
		t.Fatal("lost a write")
	}
}
