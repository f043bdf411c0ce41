// Registers in memory, with a write-ahead log that has the default options.
package main

import (
	"log"
	"strings"
	"sync"

	"findings/registers"

	"github.com/tidwall/wal"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	entries, err := wal.Open("data", nil)
	if err != nil {
		log.Fatal(err)
	}
	var lock sync.Mutex
	values := map[string]string{}
	last := must(entries.LastIndex())
	for index := uint64(1); index <= last; index++ {
		key, value, _ := strings.Cut(string(must(entries.Read(index))), "=")
		values[key] = value
	}
	get := func(key string) ([]byte, error) {
		lock.Lock()
		defer lock.Unlock()
		return []byte(values[key]), nil
	}
	registers.Serve(get, func(key string, value []byte) error {
		lock.Lock()
		defer lock.Unlock()
		last++
		if err := entries.Write(last, []byte(key+"="+string(value))); err != nil {
			log.Fatal(err)
		}
		values[key] = string(value)
		return nil
	})
}
