package main

import (
	"io/fs"
	"log/slog"
	"os"
	"path"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
)

// noLimit is less than the number by which cgroup v1 says that there is no limit.
const noLimit int64 = 1 << 60

// limitMemory has the garbage collector work harder before the kernel ends the process.
func limitMemory(root fs.FS, log *slog.Logger) {
	if limit := cgroupMemory(root); limit < noLimit && os.Getenv("GOMEMLIMIT") == "" {
		soft := limit / 10 * 9
		debug.SetMemoryLimit(soft)
		log.Info("the soft memory limit is 90% of the cgroup's; GOMEMLIMIT sets another", slog.Int64("bytes", soft))
	}
}

// cgroupMemory is the lowest limit of this process's cgroup and those above it. A file that cannot be read sets none.
func cgroupMemory(root fs.FS) int64 {
	limit := noLimit
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		mount, file := "sys/fs/cgroup", "memory.max"
		if slices.Contains(strings.Split(controllers, ","), "memory") {
			mount, file = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		} else if controllers != "" {
			continue
		}
		for dir := path.Join(mount, group); strings.HasPrefix(dir, mount); dir = path.Dir(dir) {
			text, _ := fs.ReadFile(root, path.Join(dir, file))
			if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 {
				limit = min(limit, n)
			}
		}
	}
	return limit
}
