// Three nodes of hashicorp/raft on loopback, with default timeouts. It prints whether two of them elect a leader.
package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// The AppendEntries to this address are lost. Snapshots and votes arrive.
var cutOff atomic.Value

type transport struct{ *raft.NetworkTransport }

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	if cutOff.Load() == to {
		return errors.New("timeout")
	}
	return t.NetworkTransport.AppendEntries(id, to, request, response)
}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

type node struct {
	*raft.Raft
	transport
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func within(limit time.Duration, condition func() bool) bool {
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

func await(what string, condition func() bool) {
	if !within(time.Minute, condition) {
		log.Fatal("timed out waiting until ", what)
	}
}

func start() []node {
	var members raft.Configuration
	var nodes []node
	for range 3 {
		own := transport{must(raft.NewTCPTransport("127.0.0.1:0", nil, 3, time.Second, io.Discard))}
		config := raft.DefaultConfig()
		config.LocalID, config.TrailingLogs, config.LogOutput = raft.ServerID(own.LocalAddr()), 2, io.Discard
		store := raft.NewInmemStore()
		one := must(raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), own))
		members.Servers = append(members.Servers, raft.Server{ID: config.LocalID, Address: own.LocalAddr()})
		nodes = append(nodes, node{one, own})
	}
	must(0, nodes[0].BootstrapCluster(members).Error())
	return nodes
}

func isLeader(n node) bool { return n.State() == raft.Leader }

func main() {
	nodes := start()
	await("the first node leads", func() bool { return isLeader(nodes[0]) })
	leader, lagging := nodes[0], nodes[2]
	write := func() { must(0, leader.Apply([]byte("x"), time.Second).Error()) }
	write()
	await("all nodes have the first write", func() bool { return lagging.AppliedIndex() == leader.AppliedIndex() })

	// The third node becomes a candidate. With pre-vote it keeps its term.
	cutOff.Store(lagging.LocalAddr())
	await("it is a candidate", func() bool { return lagging.State() == raft.Candidate })
	for range 10 {
		write()
	}
	must(0, leader.Snapshot().Error())
	snapshotIndex := leader.AppliedIndex()
	write()
	await("it has the snapshot", func() bool { return lagging.AppliedIndex() >= snapshotIndex })
	if slices.Contains(os.Args, "--control") {
		cutOff.Store(raft.ServerAddress(""))
		await("it has a heartbeat", func() bool { return lagging.State() == raft.Follower })
	}

	// The leader fails before its next heartbeat arrives. From here on, no message is lost.
	must(0, leader.Shutdown().Error())
	cutOff.Store(raft.ServerAddress(""))
	fmt.Println(within(30*time.Second, func() bool { return slices.ContainsFunc(nodes[1:], isLeader) }))
}
