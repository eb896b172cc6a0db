// SPDX-License-Identifier: GPL-2.0

package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// evict drops a file from the page cache, although the process has mapped it.
func evict(pid int, path string) {
	file := must(os.Open(path))
	check(file.Sync())
	area := struct{ start, length uintptr }{0, uintptr(must(file.Stat()).Size())}
	for _, line := range strings.Split(string(must(os.ReadFile(fmt.Sprint("/proc/", pid, "/maps")))), "\n") {
		if strings.HasSuffix(line, path) {
			must(fmt.Sscanf(line, "%x-", &area.start))
			break
		}
	}
	_, _, errno := unix.Syscall6(unix.SYS_PROCESS_MADVISE, uintptr(must(unix.PidfdOpen(pid, 0))),
		uintptr(unsafe.Pointer(&area)), 1, unix.MADV_PAGEOUT, 0, 0)
	if errno != 0 {
		log.Fatalf("cannot evict %s: %v", path, errno)
	}
	check(unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
}
