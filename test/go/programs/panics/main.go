// Serves until somebody asks for something, and then panics outside of the handler, where net/http does not recover.
package main

import "net/http"

var counts map[string]int

func count(path string) {
	counts[path]++
}

func main() {
	http.ListenAndServe(":8080", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { go count(r.URL.Path) }))
}
