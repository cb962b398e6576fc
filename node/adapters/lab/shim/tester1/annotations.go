// SPDX-License-Identifier: Apache-2.0

package tester

import (
	"fmt"
	"os"
	"time"
)

// The course draws annotations on a timeline. Here they are lines of the node's log.
func annotation(parts ...interface{}) { fmt.Fprintln(os.Stderr, parts...) }

const (
	COLOR_INFO    string = "info"
	COLOR_NEUTRAL string = "neutral"
	COLOR_SUCCESS string = "success"
	COLOR_FAILURE string = "failure"
	COLOR_FAULT   string = "fault"
	COLOR_USER    string = "user"

	TAG_CHECKER   string = "checker"
	TAG_PARTITION string = "partition"
	TAG_INFO      string = "info"
)

var (
	Annotate                         = annotation
	AnnotateCheckerBegin             = annotation
	AnnotateCheckerEnd               = annotation
	AnnotateCheckerFailure           = annotation
	AnnotateCheckerFailureBeforeExit = annotation
	AnnotateCheckerNeutral           = annotation
	AnnotateCheckerSuccess           = annotation
	AnnotateClearFailure             = annotation
	AnnotateColor                    = annotation
	AnnotateConnection               = annotation
	AnnotateContinuous               = annotation
	AnnotateContinuousColor          = annotation
	AnnotateContinuousEnd            = annotation
	AnnotateInfo                     = annotation
	AnnotateInfoInterval             = annotation
	AnnotateInterval                 = annotation
	AnnotateIntervalColor            = annotation
	AnnotatePoint                    = annotation
	AnnotatePointColor               = annotation
	AnnotateRestart                  = annotation
	AnnotateRestartAll               = annotation
	AnnotateShutdown                 = annotation
	AnnotateShutdownAll              = annotation
	AnnotateTest                     = annotation
	AnnotateTwoPartitions            = annotation
	PostAnnotatorInfoInterval        = annotation
)

// The log of a node is open as long as the node runs.
func GetAnnotationFinalized() bool { return false }
func SetAnnotationFinalized()      {}

func GetAnnotateTimestamp() int64  { return time.Now().UnixNano() }
func GetAnnotatorTimestamp() int64 { return GetAnnotateTimestamp() }
