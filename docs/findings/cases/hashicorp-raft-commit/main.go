// Three nodes of hashicorp/raft on loopback, with default settings. It prints what the old and the new leader have applied.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

var (
	// While this is set, A exchanges no messages with the others.
	isPartitioned atomic.Bool
	// The other nodes' failed attempts to replicate to it, without heartbeats.
	failures atomic.Int32
)

type transport struct {
	*raft.NetworkTransport
	id raft.ServerID
}

var errCut = errors.New("no route to host")

func (t transport) reaches(id raft.ServerID) bool {
	return !isPartitioned.Load() || (id != "A" && t.id != "A")
}

func (t transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	if t.reaches(id) {
		return t.NetworkTransport.RequestPreVote(id, to, request, response)
	}
	return errCut
}

func (t transport) RequestVote(id raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	if t.reaches(id) {
		return t.NetworkTransport.RequestVote(id, to, request, response)
	}
	return errCut
}

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	if t.reaches(id) {
		return t.NetworkTransport.AppendEntries(id, to, request, response)
	}
	if id == "A" && request.PrevLogEntry > 0 {
		failures.Add(1)
	}
	return errCut
}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

type slowStore struct{ *raft.InmemStore }

var hasStalled atomic.Bool

// The new leader's first write ends while it waits 640 ms for its ninth attempt to reach A.
func (s slowStore) StoreLogs(entries []*raft.Log) error {
	if isPartitioned.Load() && entries[0].Type == raft.LogNoop && !hasStalled.Swap(true) {
		await("eight attempts have failed", func() bool { return failures.Load() >= 8 })
		time.Sleep(200 * time.Millisecond)
	}
	return s.InmemStore.StoreLogs(entries)
}

type node struct {
	*raft.Raft
	machine *raft.MockFSM
}

func (n node) applied() (commands []string) {
	for _, command := range n.machine.Logs() {
		commands = append(commands, string(command))
	}
	return commands
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func await(what string, condition func() bool) {
	for end := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			log.Fatal("timed out waiting until ", what)
		}
	}
}

func start() (nodes []node) {
	var members raft.Configuration
	for _, id := range []raft.ServerID{"A", "B", "C"} {
		own := transport{must(raft.NewTCPTransport("127.0.0.1:0", nil, 3, time.Second, io.Discard)), id}
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = id, io.Discard
		store, machine := slowStore{raft.NewInmemStore()}, &raft.MockFSM{}
		nodes = append(nodes, node{must(raft.NewRaft(config, machine, store, store, raft.NewInmemSnapshotStore(), own)), machine})
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: own.LocalAddr()})
	}
	must(0, nodes[0].BootstrapCluster(members).Error())
	return nodes
}

func isLeader(n node) bool { return n.State() == raft.Leader }

func main() {
	hasStalled.Store(slices.Contains(os.Args, "--control"))
	nodes := start()
	write := func(n node, command string) error { return n.Apply([]byte(command), 0).Error() }
	awaitEverywhere := func(command string) {
		for _, n := range nodes {
			await("all nodes have applied "+command, func() bool { return slices.Contains(n.applied(), command) })
		}
	}
	await("A leads", func() bool { return isLeader(nodes[0]) })
	must(0, write(nodes[0], "first"))
	awaitEverywhere("first")

	isPartitioned.Store(true)
	nodes[0].Apply([]byte("uncommitted-1"), 0)
	if write(nodes[0], "uncommitted-2") == nil {
		log.Fatal("A has committed alone")
	}
	await("B or C leads", func() bool { return slices.ContainsFunc(nodes[1:], isLeader) })
	leader := nodes[1+slices.IndexFunc(nodes[1:], isLeader)]
	must(0, write(leader, "acknowledged"))
	isPartitioned.Store(false)
	must(0, write(leader, "last"))
	awaitEverywhere("last")
	must(0, json.NewEncoder(os.Stdout).Encode([][]string{nodes[0].applied(), leader.applied()}))
}
