// SPDX-License-Identifier: Apache-2.0

// Package kvtest has what a service of 2025 or later uses of the course's package.
package kvtest

import (
	"time"

	tester "squalllab/shim/tester1"
)

const ElectionTimeout = time.Second

// IKVClerk lists no methods, because their types are the student's. squall finds them by name.
type IKVClerk interface{}

func RandValue(length int) string { return tester.Randstring(length) }
