//go:build portable

package main

func first() int64 { return 0 }
