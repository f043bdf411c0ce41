// A server for stuck-cluster.ts. With the argument "parked" it prints its own goroutines instead.
package main

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	applied atomic.Int64
	mutex   sync.Mutex
)

func notify(listeners chan int) { listeners <- 1 }

func apply(isStuck bool) {
	for range time.Tick(50 * time.Millisecond) {
		if applied.Load() < 10 && applied.Add(1) == 5 && isStuck {
			notify(make(chan int))
		}
	}
}

func lock() {
	mutex.Lock()
	mutex.Lock()
}

func parked() {
	go apply(true)
	go lock()
	go func() {}()
	time.Sleep(time.Second)
	dump := make([]byte, 1<<16)
	fmt.Println(string(dump[:runtime.Stack(dump, true)]))
	time.Sleep(time.Hour)
}

func main() {
	// Such a program prints no goroutines at SIGQUIT.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT)
	mode := os.Args[1]
	if mode == "parked" {
		parked()
	}
	id, _ := strconv.Atoi(os.Args[2])
	go apply(mode == "lagging" && id == 2)
	listener, _ := net.Listen("tcp", ":7000")
	for request := make([]byte, 1); ; {
		connection, _ := listener.Accept()
		if count, _ := connection.Read(request); count == 1 && request[0] == 's' {
			fmt.Fprint(connection, applied.Load())
		} else if count == 1 {
			if id += 10; mode == "panicking" && id > 30 {
				close(chan int(nil))
			}
			fmt.Fprint(connection, id)
		}
		connection.Close()
	}
}
