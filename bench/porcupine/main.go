// Checks histories of one register with Porcupine, and prints a line of JSON for each file.
// A file is a log of Jepsen if its name ends in .log, and otherwise Clew's JSON Lines.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// The value of a register that nobody has written.
const absent = -1

type line struct {
	Process int
	Type    string
	F       string
	Value   json.RawMessage
}

// A read returns `value`, a write stores it, and a compare-and-set replaces it with `next`.
type call struct {
	f           string
	value, next int
	outcome     string
}

var register = porcupine.Model{
	Init: func() any { return absent },
	Hash: func(state any) uint64 { return uint64(state.(int)) },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(*call)
		switch {
		case c.f == "read":
			return c.value == state.(int), state
		case c.f == "write":
			return true, c.value
		case c.value == state.(int):
			return c.outcome != "fail", c.next
		default:
			return c.outcome != "ok", state
		}
	},
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func parseJSON(text []byte) (parsed line, err error) {
	err = json.Unmarshal(text, &parsed)
	return parsed, err
}

// Parses a line such as "INFO jepsen.util - 2 :invoke :cas [3 0]".
func parseLog(text []byte) (line, error) {
	words := strings.Fields(string(text))
	if len(words) < 7 {
		return line{}, fmt.Errorf("expected an operation, found %q", text)
	}
	process, err := strconv.Atoi(words[3])
	return line{process, words[4][1:], words[5][1:], []byte(strings.Join(words[6:], ","))}, err
}

func parseValue(text string) int {
	if text == "" || text == "null" || text == "nil" {
		return absent
	}
	return must(strconv.Atoi(text))
}

func readHistory(path string) []porcupine.Operation {
	file := must(os.Open(path))
	defer file.Close()
	parse := parseJSON
	if strings.HasSuffix(path, ".log") {
		parse = parseLog
	}
	var history []porcupine.Operation
	pending := map[int]porcupine.Operation{}
	scanner := bufio.NewScanner(file)
	for position := int64(0); scanner.Scan(); position++ {
		event := must(parse(scanner.Bytes()))
		if event.Type == "invoke" {
			value, next, _ := strings.Cut(strings.Trim(string(event.Value), "[]"), ",")
			input := &call{f: event.F, value: parseValue(value), next: parseValue(next)}
			pending[event.Process] = porcupine.Operation{Input: input, Call: position}
			continue
		}
		operation := pending[event.Process]
		delete(pending, event.Process)
		c := operation.Input.(*call)
		c.outcome, operation.Return = event.Type, position
		switch {
		case c.f == "read" && c.outcome == "ok":
			c.value = parseValue(string(event.Value))
		case c.f == "read", c.f == "write" && c.outcome == "fail":
			continue
		case c.outcome == "info":
			// An update without a response may take effect at any later time.
			operation.Return = math.MaxInt64
		}
		history = append(history, operation)
	}
	if len(pending) > 0 {
		log.Fatalf("%s: %d operations have no completion", path, len(pending))
	}
	return must(history, scanner.Err())
}

func main() {
	for _, path := range os.Args[1:] {
		history := readHistory(path)
		start := time.Now()
		valid := porcupine.CheckOperations(register, history)
		fmt.Printf("{\"valid\":%t,\"checkMs\":%.3f}\n", valid, time.Since(start).Seconds()*1000)
	}
}
