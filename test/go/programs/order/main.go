// Prints what is left to chance: the order of goroutines, random numbers. Then what the machine says of itself.
package main

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync"
	"time"
)

func main() {
	var all sync.WaitGroup
	for i := range 10 {
		all.Add(1)
		go func() {
			fmt.Print(i)
			all.Done()
		}()
	}
	all.Wait()
	fmt.Println()
	id := make([]byte, 8)
	rand.Read(id)
	fmt.Printf("%x\n", id)

	before := time.Now()
	time.Sleep(time.Hour)
	name, _ := os.Hostname()
	fmt.Println(time.Since(before).Round(time.Second), time.Now().Format(time.DateOnly))
	fmt.Println(net.LookupHost(name))
	fmt.Println(net.LookupHost("example.com"))
	fmt.Println(net.InterfaceAddrs())
	fmt.Println(exec.Command("/bin/true").Run())
}
