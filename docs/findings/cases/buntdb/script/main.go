// A process is killed while BuntDB commits one large transaction. How much of the transaction is there afterwards?
package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/tidwall/buntdb"
)

const keys = 2000

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func commit(path string) {
	db := must(buntdb.Open(path))
	must(0, db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always}))
	value := strings.Repeat("x", 50_000)
	must(0, db.Update(func(tx *buntdb.Tx) error {
		for i := range keys {
			if _, _, err := tx.Set(strconv.Itoa(i), value, nil); err != nil {
				return err
			}
		}
		return nil
	}))
}

// Returns how many keys the database has after the kill.
func attempt() (found int) {
	folder := must(os.MkdirTemp("", "buntdb-"))
	defer os.RemoveAll(folder)
	path := filepath.Join(folder, "data.db")
	must(0, os.WriteFile(path, nil, 0o644))
	writer := exec.Command(must(os.Executable()), path)
	must(0, writer.Start())
	for must(os.Stat(path)).Size() < 1<<20 {
	}
	writer.Process.Kill()
	writer.Wait()

	db := must(buntdb.Open(path))
	defer db.Close()
	must(0, db.View(func(tx *buntdb.Tx) (err error) { found, err = tx.Len(); return }))
	return found
}

func main() {
	if len(os.Args) > 1 {
		commit(os.Args[1])
		return
	}
	// The kill may come too late.
	for range 10 {
		if found := attempt(); found > 0 && found < keys {
			fmt.Printf("broken: after a kill, the database has %d of the %d keys of one transaction\n", found, keys)
			return
		}
	}
	fmt.Println("holds: buntdb had all keys of the transaction, or none")
}
