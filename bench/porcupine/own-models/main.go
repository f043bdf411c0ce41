// Checks a history of one of the data types of bench/own-models with Porcupine: own-models TYPE BUDGET_MS FILE.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type line struct {
	Process      int
	Type, F, Key string
	Value        []int
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// The input of an operation is the line of its invocation, and the output that of its completion.
func readHistory(path string) []porcupine.Operation {
	file := must(os.Open(path))
	defer file.Close()
	var history []porcupine.Operation
	open := map[int]int{}
	scanner := bufio.NewScanner(file)
	for position := int64(0); scanner.Scan(); position++ {
		event := &line{}
		must(event, json.Unmarshal(scanner.Bytes(), event))
		if event.Type == "invoke" {
			open[event.Process] = len(history)
			history = append(history, porcupine.Operation{Input: event, Call: position, Return: math.MaxInt64})
			continue
		}
		operation := &history[open[event.Process]]
		operation.Output = event
		if event.Type == "ok" {
			operation.Return = position
		}
	}
	return must(history, scanner.Err())
}

func main() {
	model, isKnown := models[os.Args[1]]
	if !isKnown {
		log.Fatalf("unknown data type %q", os.Args[1])
	}
	budget := must(time.ParseDuration(os.Args[2] + "ms"))
	history := readHistory(os.Args[3])
	start := time.Now()
	result := porcupine.CheckOperationsTimeout(model, history, budget)
	elapsed := time.Since(start)
	valid := map[porcupine.CheckResult]string{porcupine.Ok: "true", porcupine.Illegal: "false", porcupine.Unknown: `"unknown"`}
	fmt.Printf("{\"valid\":%s,\"checkMs\":%.3f}\n", valid[result], elapsed.Seconds()*1000)
}
