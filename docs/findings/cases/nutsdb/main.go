// Registers in NutsDB. Each belongs to a tenant, who gets a bucket at the first write.
package main

import (
	"errors"
	"log"
	"sync"

	"findings/registers"

	"github.com/nutsdb/nutsdb"
)

var field = []byte("register")

func main() {
	db, err := nutsdb.Open(nutsdb.DefaultOptions, nutsdb.WithDir("tenants"), nutsdb.WithSegmentSize(nutsdb.MB))
	if err != nil {
		log.Fatal(err)
	}

	var signUps sync.Mutex
	signUp := func(tenant string) error {
		signUps.Lock()
		defer signUps.Unlock()
		return db.Update(func(tx *nutsdb.Tx) error {
			if !tx.ExistBucket(nutsdb.DataStructureBTree, tenant) {
				return tx.NewKVBucket(tenant)
			}
			return nil
		})
	}
	get := func(tenant string) (value []byte, err error) {
		err = db.View(func(tx *nutsdb.Tx) error {
			if !tx.ExistBucket(nutsdb.DataStructureBTree, tenant) {
				return nil
			}
			value, err = tx.Get(tenant, field)
			return err
		})
		if errors.Is(err, nutsdb.ErrKeyNotFound) || errors.Is(err, nutsdb.ErrNotFoundBucket) {
			return nil, nil
		}
		return value, err
	}
	registers.Serve(get, func(tenant string, value []byte) error {
		if err := signUp(tenant); err != nil {
			return err
		}
		return db.Update(func(tx *nutsdb.Tx) error { return tx.Put(tenant, field, value, nutsdb.Persistent) })
	})
}
