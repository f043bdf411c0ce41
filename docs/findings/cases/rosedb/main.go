// Registers in RoseDB, with a sync after each write.
package main

import (
	"errors"
	"log"

	"findings/registers"

	"github.com/rosedblabs/rosedb/v2"
)

func main() {
	options := rosedb.DefaultOptions
	options.DirPath = "data"
	options.Sync = true
	db, err := rosedb.Open(options)
	if err != nil {
		log.Fatal(err)
	}
	get := func(key string) ([]byte, error) {
		value, err := db.Get([]byte(key))
		if errors.Is(err, rosedb.ErrKeyNotFound) {
			return nil, nil
		}
		return value, err
	}
	registers.Serve(get, func(key string, value []byte) error { return db.Put([]byte(key), value) })
}
