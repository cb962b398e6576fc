// SPDX-License-Identifier: Apache-2.0

// Package labgob has the names of the course's package. Both are encoding/gob, with warnings.
package labgob

import (
	"encoding/gob"
	"io"
	"reflect"
)

type (
	LabEncoder struct{ encoder *gob.Encoder }
	LabDecoder struct{ decoder *gob.Decoder }
)

func NewEncoder(to io.Writer) *LabEncoder   { return &LabEncoder{gob.NewEncoder(to)} }
func NewDecoder(from io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(from)} }

func (e *LabEncoder) Encode(value interface{}) error {
	return e.EncodeValue(reflect.ValueOf(value))
}

func (e *LabEncoder) EncodeValue(value reflect.Value) error {
	if value.IsValid() {
		noteLowerCase(value.Type())
	}
	return e.encoder.EncodeValue(value)
}

func (d *LabDecoder) Decode(into interface{}) error {
	noteLowerCase(reflect.TypeOf(into))
	return d.decoder.Decode(into)
}

func Register(value interface{}) {
	noteLowerCase(reflect.TypeOf(value))
	gob.Register(value)
}

func RegisterName(name string, value interface{}) {
	noteLowerCase(reflect.TypeOf(value))
	gob.RegisterName(name, value)
}
