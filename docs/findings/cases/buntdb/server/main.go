// Two accounts in BuntDB, which syncs each transaction. Together they have 100.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"

	"github.com/tidwall/buntdb"
)

func balances(tx *buntdb.Tx) (anna, ben int) {
	a, errA := tx.Get("anna")
	b, errB := tx.Get("ben")
	if errA != nil && errB != nil {
		return 100, 0
	}
	anna, _ = strconv.Atoi(a)
	ben, _ = strconv.Atoi(b)
	return anna, ben
}

func main() {
	db, err := buntdb.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	if err := db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always}); err != nil {
		log.Fatal(err)
	}
	// Moves 1 from Anna to Ben, and answers with their sum.
	http.HandleFunc("POST /transfer", func(w http.ResponseWriter, _ *http.Request) {
		var sum int
		err := db.Update(func(tx *buntdb.Tx) error {
			anna, ben := balances(tx)
			sum = anna + ben
			if _, _, err := tx.Set("anna", strconv.Itoa(anna-1), nil); err != nil {
				return err
			}
			_, _, err := tx.Set("ben", strconv.Itoa(ben+1), nil)
			return err
		})
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprint(w, sum)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
