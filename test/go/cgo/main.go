// Hands out numbers from a counter in C.
package main

// static int next(void) { static int last; return __sync_add_and_fetch(&last, 1); }
import "C"

import (
	"fmt"
	"net"
)

func main() {
	listener, err := net.Listen("tcp", ":7000")
	for err == nil {
		var connection net.Conn
		if connection, err = listener.Accept(); err == nil {
			go serve(connection)
		}
	}
	panic(err)
}

func serve(connection net.Conn) {
	defer connection.Close()
	for request := make([]byte, 1); ; {
		if _, err := connection.Read(request); err != nil {
			return
		}
		fmt.Fprint(connection, C.next())
	}
}
