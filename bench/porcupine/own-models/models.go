package main

import (
	"maps"
	"slices"

	"github.com/anishathalye/porcupine"
)

// The data types of bench/own-models/data-types.ts. Each model has Equal and Hash, which make Porcupine fastest.
var models = map[string]porcupine.Model{
	"stream":    modelOf(stream{}, applyStream, same[stream], func(s stream) uint64 { return hash([]int{s.tail, s.hash, s.token}) }),
	"versioned": byKey(modelOf([2]int{}, applyVersioned, same[[2]int], func(s [2]int) uint64 { return hash(s[:]) })),
	"bank":      modelOf([]int{1000, 1000, 1000, 1000, 1000}, applyBank, slices.Equal[[]int], hash),
	"jobs":      modelOf(jobs{}, applyJobs, jobs.equal, func(s jobs) uint64 { return 31*hash(s.ready) + hash(s.leased) }),
	"ranges":    modelOf(store{0, table{}}, applyRanges, store.equal, func(s store) uint64 { return hashTable(s.data) }),
	"files":     modelOf(table{}, applyFiles, maps.Equal[table, table], hashTable),
	"stack":     modelOf(nil, applyStack, slices.Equal[[]int], hash),
	"set":       modelOf(nil, applySet, slices.Equal[[]int], hash),
	"leases":    leasesModel(),
}

var done = []int{1}

func modelOf[S any](init S, apply func(S, string, []int) (S, []int), equal func(S, S) bool, hash func(S) uint64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return init },
		Step: func(state, input, output any) (bool, any) {
			call, response := input.(*line), output.(*line)
			next, expected := apply(state.(S), call.F, call.Value)
			if response.Type == "ok" && !slices.Equal(expected, response.Value) {
				return false, nil
			}
			return true, next
		},
		Equal: func(a, b any) bool { return equal(a.(S), b.(S)) },
		Hash:  func(state any) uint64 { return hash(state.(S)) },
	}
}

func byKey(model porcupine.Model) porcupine.Model {
	model.Partition = func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		ofKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(*line).Key
			ofKey[key] = append(ofKey[key], operation)
		}
		for _, part := range ofKey {
			parts = append(parts, part)
		}
		return parts
	}
	return model
}

func same[S comparable](a, b S) bool { return a == b }

func hash(numbers []int) uint64 {
	sum := uint64(1)
	for _, number := range numbers {
		sum = (sum ^ uint64(number)) * 0x9e3779b97f4a7c15
		sum ^= sum >> 29
	}
	return sum
}

type table = map[int]int

func hashTable(entries table) (sum uint64) {
	for key, value := range entries {
		sum += hash([]int{key, value})
	}
	return sum
}

func inserted(list []int, at, element int) []int {
	return slices.Concat(list[:at], []int{element}, list[at:])
}

func removed(list []int, at int) []int { return slices.Concat(list[:at], list[at+1:]) }

type stream struct{ tail, hash, token int }

func applyStream(s stream, f string, in []int) (stream, []int) {
	if f == "read" {
		return s, []int{s.tail, s.hash}
	}
	if (in[1] >= 0 && in[1] != s.token) || (in[2] >= 0 && in[2] != s.tail) {
		return s, nil
	}
	if f == "fence" {
		s.token = in[0]
	}
	return stream{s.tail + 1, (s.hash*31 + in[0]) % 1_000_000_007, s.token}, []int{s.tail + 1}
}

func applyVersioned(s [2]int, f string, in []int) ([2]int, []int) {
	if f == "read" {
		return s, []int{s[0], s[1]}
	}
	if in[0] != s[0] {
		return s, nil
	}
	return [2]int{s[0] + 1, in[1]}, done
}

func applyBank(s []int, f string, in []int) ([]int, []int) {
	if f == "read" {
		return s, s
	}
	if s[in[0]] < in[2] {
		return s, nil
	}
	s = slices.Clone(s)
	s[in[0]] -= in[2]
	s[in[1]] += in[2]
	return s, done
}

type jobs struct{ ready, leased []int }

func (a jobs) equal(b jobs) bool {
	return slices.Equal(a.ready, b.ready) && slices.Equal(a.leased, b.leased)
}

func applyJobs(s jobs, f string, in []int) (jobs, []int) {
	if f == "lease" {
		if len(s.ready) == 0 {
			return s, nil
		}
		at, _ := slices.BinarySearch(s.leased, s.ready[0])
		return jobs{s.ready[1:], inserted(s.leased, at, s.ready[0])}, s.ready[:1]
	}
	if f != "produce" {
		at := slices.Index(s.leased, in[0])
		if at < 0 {
			return s, nil
		}
		s.leased = removed(s.leased, at)
	}
	if f != "complete" {
		s.ready = inserted(s.ready, len(s.ready), in[0])
	}
	return s, done
}

type store struct {
	revision int
	data     table
}

func (a store) equal(b store) bool { return a.revision == b.revision && maps.Equal(a.data, b.data) }

func applyRanges(s store, f string, in []int) (store, []int) {
	if f == "read" {
		out := append(make([]int, 0, 7), s.revision)
		for i := range 6 {
			out = append(out, s.data[in[0]+i])
		}
		return s, out
	}
	if _, exists := s.data[in[0]]; f == "drop" && !exists {
		return s, nil
	}
	data := maps.Clone(s.data)
	if f == "put" {
		data[in[0]] = in[1]
	} else {
		delete(data, in[0])
	}
	return store{s.revision + 1, data}, []int{s.revision + 1}
}

func applyFiles(s table, f string, in []int) (table, []int) {
	content, exists := s[in[0]]
	if exists == (f == "create") {
		return s, nil
	}
	if f == "read" {
		return s, []int{content}
	}
	s = maps.Clone(s)
	delete(s, in[0])
	switch f {
	case "create":
		s[in[0]] = in[1]
	case "rename":
		s[in[1]] = content
	}
	return s, done
}

func applyStack(s []int, f string, in []int) ([]int, []int) {
	switch {
	case f == "push" && len(s) < 6:
		return inserted(s, len(s), in[0]), done
	case f == "push" || len(s) == 0:
		return s, nil
	case f == "pop":
		return s[:len(s)-1], s[len(s)-1:]
	}
	return s, s[len(s)-1:]
}

func applySet(s []int, f string, in []int) ([]int, []int) {
	at := slices.IndexFunc(s, func(element int) bool { return element >= in[0] })
	if at < 0 {
		at = len(s)
	}
	switch exists := at < len(s) && s[at] == in[0]; {
	case f == "read":
		return s, s[at:min(at+1, len(s))]
	case exists == (f == "add"):
		return s, nil
	case exists:
		return removed(s, at), done
	}
	return inserted(s, at, in[0]), done
}

type leases struct {
	last int
	held []int
}

func applyLeases(s leases, f string, in []int) (leases, []int) {
	if f == "grant" {
		if len(s.held) == 3 {
			return s, nil
		}
		return leases{s.last + 1, inserted(s.held, len(s.held), s.last+1)}, []int{s.last + 1}
	}
	if at := slices.Index(s.held, in[0]); at >= 0 {
		return leases{s.last, removed(s.held, at)}, done
	}
	return s, nil
}

func leasesModel() porcupine.Model {
	one := modelOf(leases{}, applyLeases,
		func(a, b leases) bool { return a.last == b.last && slices.Equal(a.held, b.held) },
		func(s leases) uint64 { return hash(s.held) + uint64(s.last) })
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{leases{}} },
		Step: func(state, input, output any) (all []any) {
			if ok, next := one.Step(state, input, output); ok {
				all = append(all, next)
			}
			if s := state.(leases); len(s.held) > 0 {
				if ok, next := one.Step(leases{s.last, s.held[1:]}, input, output); ok {
					all = append(all, next)
				}
			}
			return all
		},
		Equal: one.Equal,
		Hash:  one.Hash,
	}
	return model.ToModel()
}
