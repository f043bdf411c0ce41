//go:build !portable

package main

import "syscall"

// WebAssembly lacks this call, so the program is simulated as machine code.
func first() int64 { return int64(syscall.Gettid()) }
