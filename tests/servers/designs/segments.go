// SPDX-License-Identifier: Apache-2.0

package main

// The log as a series of files, each named after its first index and with a line for each entry.
// A segment is synced before the next is created, so only the last one can be torn. Any error ends
// the process.

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
)

const entriesPerSegment = 8

type segmentLine struct {
	record
	Write int // the first index of the lines that were written and synced together
}

type segment struct {
	first  int
	terms  []int
	starts []int // of each entry's line
	size   int
}

func (s *segment) name() string { return fmt.Sprintf("%012d.log", s.first) }
func (s *segment) last() int    { return s.first + len(s.terms) - 1 }

func (s *segment) add(term, size int) {
	s.terms, s.starts, s.size = append(s.terms, term), append(s.starts, s.size), s.size+size
}

type segmentedLog struct {
	all       []*segment
	file      *os.File // of the last segment
	unwritten []byte
}

func must(err error) {
	if err != nil {
		diskError(err)
	}
}

func (l *segmentedLog) newest() *segment { return l.all[len(l.all)-1] }

func (l *segmentedLog) open(flags int) {
	l.file.Close()
	var err error
	l.file, err = os.OpenFile(l.newest().name(), os.O_WRONLY|os.O_APPEND|flags, 0o644)
	must(err)
}

func (l *segmentedLog) write(batch []record) {
	write := 0
	for _, r := range batch {
		l.truncate(r.Index)
		if len(l.all) == 0 || len(l.newest().terms) == entriesPerSegment {
			l.sync()
			l.all = append(l.all, &segment{first: r.Index})
			l.open(os.O_CREATE | os.O_TRUNC)
			must(syncFolder())
		}
		if len(l.unwritten) == 0 {
			write = r.Index
		}
		line := encode(segmentLine{r, write})
		l.unwritten = append(l.unwritten, line...)
		l.newest().add(r.Entry.Term, len(line))
	}
	l.sync()
}

func (l *segmentedLog) sync() {
	if len(l.unwritten) == 0 {
		return
	}
	_, err := l.file.Write(l.unwritten)
	must(err)
	if l.unwritten = nil; !noSync.strikes() {
		must(l.file.Sync())
	}
}

func (l *segmentedLog) remove(s *segment) {
	must(os.Remove(s.name()))
	must(syncFolder())
}

// truncate drops the entries from this index on, the newest first, so that a crash leaves no gap.
func (l *segmentedLog) truncate(index int) {
	if len(l.all) == 0 || l.newest().last() < index && l.newest().first <= index {
		return
	}
	l.sync()
	wasOpen := l.newest().first <= index
	for len(l.all) > 0 && l.newest().first > index {
		l.remove(l.newest())
		l.all = l.all[:len(l.all)-1]
	}
	if len(l.all) == 0 {
		return
	}
	s := l.newest()
	kept, starts := index-s.first, append(s.starts, s.size)
	if s.size = starts[kept]; wasOpen && keepsOverwritten.strikes() {
		s.size = starts[kept+1]
	}
	s.terms, s.starts = s.terms[:kept], s.starts[:kept]
	l.open(0)
	must(l.file.Truncate(int64(s.size)))
	must(l.file.Sync())
}

func (l *segmentedLog) continues(snapshot Snapshot) bool {
	for _, s := range l.all {
		if s.first <= snapshot.Index && snapshot.Index <= s.last() {
			return s.terms[snapshot.Index-s.first] == snapshot.Term
		}
	}
	return len(l.all) > 0 && l.all[0].first == snapshot.Index+1
}

// keepOnly drops what follows the last index, and what a durable snapshot has replaced.
func (l *segmentedLog) keepOnly(snapshot Snapshot, last int) {
	if !l.continues(snapshot) {
		l.truncate(0)
	}
	l.truncate(last + 1)
	for len(l.all) > 1 && l.all[0].last() <= snapshot.Index {
		l.remove(l.all[0])
		l.all = l.all[1:]
	}
}

// load returns the records as raft.wal would have them: first the index that the entries follow.
func (l *segmentedLog) load() (records []record) {
	names, _ := filepath.Glob("*.log")
	for number, name := range names {
		s := &segment{}
		fmt.Sscanf(name, "%d.log", &s.first)
		if number == 0 {
			records = append(records, record{Index: s.first - 1})
		} else if s.first != l.newest().last()+1 {
			log.Fatalf("the segment before %s is corrupt", name)
		}
		l.all = append(l.all, s)
		found, content := s.read()
		if records = append(records, found...); number == len(names)-1 {
			replaceFile(name, content) // drops a torn tail, and syncs what was only in the page cache
			l.open(0)
		}
	}
	return records
}

func (s *segment) read() (records []record, content []byte) {
	isTorn := false
	for _, text := range readLines(s.name()) {
		var line segmentLine
		switch isGood := decode(text, &line); {
		case !isGood:
			isTorn = true
		case line.Index == s.last() && keepsOverwritten.strikes():
			s.size += len(text) + 1
			content = append(append(content, text...), '\n')
		case !isTorn && line.Index == s.last()+1:
			s.add(line.Entry.Term, len(text)+1)
			records, content = append(records, line.record), append(append(content, text...), '\n')
		case !isTorn || line.Write > s.last()+1:
			log.Fatalf("%s is corrupt", s.name())
		}
	}
	return records, content
}
