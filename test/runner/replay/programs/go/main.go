package main

import (
	"fmt"
	"net"
	"os"
	"runtime"
	"time"
)

func main() {
	_, source, _, _ := runtime.Caller(0)
	folder, _ := os.Getwd()
	file, _ := os.Stat("go/go.mod")
	last := file.ModTime().Unix()%1000 + first()
	listener, _ := net.Listen("tcp", ":8080")
	for {
		connection, _ := listener.Accept()
		go func() {
			defer connection.Close()
			connection.Read(make([]byte, 4096))
			next := last + 1
			time.Sleep(5 * time.Millisecond)
			last = next
			fmt.Fprintf(connection, "HTTP/1.1 200 OK\r\nAbout: %s %s %s\r\n\r\n%d", os.Args[0], source, folder, next)
		}()
	}
}
