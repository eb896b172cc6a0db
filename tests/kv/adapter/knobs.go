// SPDX-License-Identifier: GPL-2.0

// Package knobs stands for the few constants and variables of etcd's server that the tests use.
package knobs

import "time"

const DefaultMaxTxnOps = 128

var progress = 10 * time.Minute

func GetProgressReportInterval() time.Duration  { return progress }
func SetProgressReportInterval(d time.Duration) { progress = d }
