//go:build wasip1

// Tries what has no counterpart in a process on one Linux machine: calls of WASI that Go does not make, and a cut connection.
package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"
	"unsafe"
)

//go:wasmimport wasi_snapshot_preview1 fd_fdstat_set_flags
func setFlags(fd int32, flags uint32) uint32

//go:wasmimport wasi_snapshot_preview1 path_filestat_get
func statAt(fd int32, flags uint32, path unsafe.Pointer, length uint32, stat unsafe.Pointer) syscall.Errno

//go:wasmimport wasi_snapshot_preview1 poll_oneoff
func poll(subscriptions, events unsafe.Pointer, count uint32, ready unsafe.Pointer) uint32

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func files() {
	os.Mkdir("d", 0o755)
	os.WriteFile("d/f", []byte("abc"), 0o644)
	directory := must(syscall.Open("d", syscall.O_RDONLY, 0))
	buffer := make([]byte, 1000)
	names := []any{"entries"}
	for rest := buffer[:must(syscall.ReadDir(directory, buffer, 0))]; len(rest) > 0; {
		end := 24 + binary.LittleEndian.Uint32(rest[16:])
		names, rest = append(names, string(rest[24:end])), rest[end:]
	}
	fmt.Println(names...)

	file := must(syscall.Open("d/f", syscall.O_WRONLY, 0))
	setFlags(int32(file), syscall.FDFLAG_APPEND)
	syscall.Write(file, []byte("d"))
	fmt.Println("appended", string(must(os.ReadFile("d/f"))))

	os.Rename("d", "e")
	os.Mkdir("d", 0o755)
	var err error
	if errno := statAt(int32(directory), 0, unsafe.Pointer(unsafe.StringData("f")), 1, unsafe.Pointer(&buffer[0])); errno != 0 {
		err = errno
	}
	fmt.Println("opened in a renamed directory", err)
}

func polling() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	client, server := must(net.Dial("tcp", listener.Addr().String())), must(listener.Accept())
	report := func(title string) {
		time.Sleep(time.Millisecond)
		must(server.(*net.TCPConn).SyscallConn()).Control(func(fd uintptr) {
			subscription := [6]uint64{1: 1, 2: uint64(fd)}
			var event [4]uint64
			var ready uint32
			poll(unsafe.Pointer(&subscription), unsafe.Pointer(&event), 1, unsafe.Pointer(&ready))
			fmt.Println(title, event[2], event[3])
		})
	}
	client.Write([]byte("abc"))
	report("poll")
	client.Close()
	report("poll after the end")
}

func overlap() {
	os.WriteFile("m", make([]byte, 8192), 0o644)
	file := must(os.OpenFile("m", os.O_RDWR, 0))
	must(syscall.Mmap(int(file.Fd()), 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED))
	must(syscall.Mmap(int(file.Fd()), 0, 4096, syscall.PROT_WRITE, syscall.MAP_SHARED))[0] = 1
	file.Sync()
}

func readUntilTimeout(config net.KeepAliveConfig) {
	time.Sleep(time.Second)
	connection := must((&net.Dialer{KeepAliveConfig: config}).Dial("tcp", "n1:80"))
	fmt.Println("connected")
	began := time.Now()
	_, err := connection.Read(make([]byte, 1))
	fmt.Printf("%.0f %v\n", time.Since(began).Seconds(), errors.Is(err, syscall.ETIMEDOUT))
}

func main() {
	switch append(os.Args, "")[1] {
	case "overlap":
		overlap()
	case "inode":
		buffer := make([]byte, 1000)
		must(syscall.ReadDir(must(syscall.Open(os.Args[2], syscall.O_RDONLY, 0)), buffer, 0))
		listed := binary.LittleEndian.Uint64(buffer[8:])
		fmt.Println("wide", listed>>32 > 0, "same", listed == must(os.Stat(os.Args[2])).Sys().(*syscall.Stat_t).Ino)
	case "leak":
		for kept := [][]byte{}; ; fmt.Println(len(kept)) {
			kept = append(kept, make([]byte, 16<<20))
		}
	case "listen":
		listener := must((&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp", ":80"))
		defer must(listener.Accept()).Close()
		time.Sleep(time.Hour)
	case "default":
		readUntilTimeout(net.KeepAliveConfig{})
	case "quick":
		readUntilTimeout(net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 2})
	default:
		files()
		polling()
	}
}
