// Registers in Pogreb, with a sync after each write.
package main

import (
	"log"

	"findings/registers"

	"github.com/akrylysov/pogreb"
)

func main() {
	db, err := pogreb.Open("data", &pogreb.Options{BackgroundSyncInterval: -1})
	if err != nil {
		log.Fatal(err)
	}
	get := func(key string) ([]byte, error) { return db.Get([]byte(key)) }
	registers.Serve(get, func(key string, value []byte) error {
		// After a failed sync the value could be read although it is not durable.
		if err := db.Put([]byte(key), value); err != nil {
			log.Fatal(err)
		}
		return nil
	})
}
