// Package registers offers a store over HTTP: GET /key reads a register, and PUT /key/value writes it.
package registers

import (
	"cmp"
	"log"
	"net/http"
	"os"
)

// Serve never returns. get returns nothing for a key that was never written.
func Serve(get func(key string) ([]byte, error), put func(key string, value []byte) error) {
	http.HandleFunc("GET /{key}", func(response http.ResponseWriter, request *http.Request) {
		value, err := get(request.PathValue("key"))
		if err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
			return
		}
		response.Write(value)
	})
	http.HandleFunc("PUT /{key}/{value}", func(response http.ResponseWriter, request *http.Request) {
		if err := put(request.PathValue("key"), []byte(request.PathValue("value"))); err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(cmp.Or(os.Getenv("ADDRESS"), ":8080"), nil))
}
