// SPDX-License-Identifier: Apache-2.0

package main

// One connection to each peer, which answers in the order of the requests. Only a request on an
// abandoned connection can be overtaken.

import (
	"encoding/binary"
	"encoding/gob"
	"encoding/json"
	"io"
	"net"
	"time"
)

var onStreams = dialect{envelope: []string{"Type", "ID", "From"}, spell: camelCase}

type codec struct {
	write func(Message) error
	read  func() (Message, error)
}

func newCodec(c net.Conn) codec {
	switch transport {
	case "gob_stream":
		in, out := gob.NewDecoder(c), gob.NewEncoder(c)
		return codec{
			write: func(m Message) error { return out.Encode(onStreams.value(m)) },
			read: func() (m Message, err error) {
				err = in.Decode(&m)
				return m, err
			},
		}
	case "length_prefix":
		return codec{
			write: func(m Message) error { return writeFrame(c, onStreams.marshal(m)) },
			read: func() (Message, error) {
				body, err := readFrame(c)
				if err != nil {
					return Message{}, err
				}
				return onStreams.unmarshal(body)
			},
		}
	}
	in, out := json.NewDecoder(c), json.NewEncoder(c)
	if inEnvelope {
		return enveloped(in, out)
	}
	return codec{
		write: func(m Message) error { return out.Encode(onStreams.value(m)) },
		read:  func() (Message, error) { return onStreams.read(in) },
	}
}

var inVariants = dialect{spell: snakeCase}

type envelope struct {
	From string                     `json:"from"`
	Msg  map[string]json.RawMessage `json:"msg"`
}

func enveloped(in *json.Decoder, out *json.Encoder) codec {
	return codec{
		write: func(m Message) error {
			return out.Encode(envelope{m.From, map[string]json.RawMessage{m.Type: inVariants.marshal(m)}})
		},
		read: func() (m Message, err error) {
			var e envelope
			err = in.Decode(&e)
			for variant, fields := range e.Msg {
				m, err = inVariants.unmarshal(fields)
				m.Type, m.From = variant, e.From
			}
			return m, err
		},
	}
}

func writeFrame(c net.Conn, body []byte) error {
	_, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	return err
}

func readFrame(c net.Conn) ([]byte, error) {
	var length uint32
	if err := binary.Read(c, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	body := make([]byte, length)
	_, err := io.ReadFull(c, body)
	return body, err
}

func (n *Node) serveStreams(l net.Listener) {
	accept(l, func(c net.Conn) {
		stream := newCodec(c)
		for {
			request, err := stream.read()
			if err != nil || stream.write(n.onRequest(request)) != nil {
				return
			}
		}
	})
}

// A link is one outgoing connection. The node's lock guards it.
type link struct {
	conn    net.Conn
	queue   chan Message
	pending []func(*Message)
	waiting time.Time // since when a reply is due
}

// dropStalledLink runs before each call, which spares a timer.
func (n *Node) dropStalledLink(p *peer) {
	l := p.link
	if l != nil && len(l.pending) > 0 &&
		(time.Since(l.waiting) > callTimeout || len(l.queue) == cap(l.queue)) {
		n.hangUp(p, l)
	}
}

func (n *Node) sendOnLink(p *peer, m Message, done func(*Message)) {
	if p.link == nil {
		p.link = &link{queue: make(chan Message, 128)}
		go n.writeLoop(p, p.link)
	}
	l := p.link
	if len(l.pending) == 0 {
		l.waiting = time.Now()
	}
	l.pending = append(l.pending, done)
	l.queue <- m
}

func (l *link) close() {
	close(l.queue)
	if l.conn != nil {
		l.conn.Close()
	}
}

func (n *Node) hangUp(p *peer, l *link) {
	if p.link != l {
		return
	}
	p.link = nil
	l.close()
	p.backOff()
	for _, done := range l.pending {
		done(nil)
	}
}

func (n *Node) writeLoop(p *peer, l *link) {
	c, err := dial(forPeers.of(p.address), callTimeout)
	n.Lock()
	if l.conn = c; err != nil {
		n.hangUp(p, l)
	}
	current := p.link == l
	n.Unlock()
	if err == nil {
		defer c.Close()
	}
	if !current {
		return
	}
	stream := newCodec(c)
	go n.readLoop(p, l, stream)
	for m := range l.queue {
		if stream.write(m) != nil {
			return
		}
	}
}

func (n *Node) readLoop(p *peer, l *link, stream codec) {
	for {
		reply, err := stream.read()
		n.Lock()
		if err != nil || p.link != l || len(l.pending) == 0 {
			n.hangUp(p, l)
			n.Unlock()
			return
		}
		done := l.pending[0]
		l.pending, l.waiting, p.failures = l.pending[1:], time.Now(), 0
		n.deliver(outcome(reply, nil), done)
		n.Unlock()
	}
}
