// Lists on hashicorp/raft, with its log in bbolt. Reads go through the log too.
//
//	lists OWN-NAME NAME=HOST…
//
// With only its own host, a node waits until a leader adds it.
package main

import (
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

type state struct {
	Lists map[string][]json.Number
	// The index of the last command, and a checksum of all commands up to it.
	Applied uint64
	Digest  uint32
}

type machine struct {
	sync.Mutex
	state
}

func (m *machine) Apply(entry *raft.Log) any {
	m.Lock()
	defer m.Unlock()
	m.Applied, m.Digest = entry.Index, crc32.Update(m.Digest, crc32.IEEETable, entry.Data)
	words := strings.Split(string(entry.Data), "/")
	if words[1] == "read" {
		return append([]json.Number{}, m.Lists[words[2]]...)
	}
	m.Lists[words[2]] = append(m.Lists[words[2]], json.Number(words[3]))
	return true
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.Lock()
	defer m.Unlock()
	data, err := json.Marshal(m.state)
	return snapshot(data), err
}

func (m *machine) Restore(from io.ReadCloser) error {
	m.Lock()
	defer m.Unlock()
	clear(m.Lists)
	return json.NewDecoder(from).Decode(&m.state)
}

type snapshot []byte

func (s snapshot) Release() {}
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func start(name string, members []string, lists *machine) *raft.Raft {
	var all raft.Configuration
	var own string
	for _, member := range members {
		id, host, _ := strings.Cut(member, "=")
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(host + ":7000")})
		if id == name {
			own = host + ":7000"
		}
	}
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(name), "info"
	// Short timeouts and frequent snapshots, as in any test of Raft.
	timeout := 300 * time.Millisecond
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = time.Second, 16, 8
	store := must(raftboltdb.NewBoltStore("raft.db"))
	transport := must(raft.NewTCPTransport(own, nil, 3, time.Second, os.Stderr))
	node := must(raft.NewRaft(config, lists, store, store, must(raft.NewFileSnapshotStore(".", 2, os.Stderr)), transport))
	if len(members) == 1 {
		return node
	}
	if err := node.BootstrapCluster(all).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		log.Fatal(err)
	}
	return node
}

// The library has no call that reads both at once.
func roleAndTerm(node *raft.Raft) (string, uint64) {
	for {
		term, role := node.CurrentTerm(), node.State()
		if term == node.CurrentTerm() {
			return strings.ToLower(role.String()), term
		}
	}
}

func main() {
	lists := &machine{state: state{Lists: map[string][]json.Number{}}}
	node := start(os.Args[1], os.Args[2:], lists)
	apply := func(w http.ResponseWriter, r *http.Request) {
		if node.State() != raft.Leader {
			http.Error(w, "not the leader", http.StatusMisdirectedRequest)
			return
		}
		applied := node.Apply([]byte(r.URL.Path), time.Second)
		if err := applied.Error(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(w).Encode(applied.Response())
	}
	http.HandleFunc("/read/{key}", apply)
	http.HandleFunc("/append/{key}/{element}", apply)
	command := func(pattern string, begin func(name, host string) raft.Future) {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if err := begin(r.PathValue("name"), r.PathValue("host")).Error(); err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			json.NewEncoder(w).Encode(true)
		})
	}
	command("/transfer", func(_, _ string) raft.Future { return node.LeadershipTransfer() })
	command("/add/{name}/{host}", func(name, host string) raft.Future {
		return node.AddVoter(raft.ServerID(name), raft.ServerAddress(host+":7000"), 0, time.Second)
	})
	command("/remove/{name}", func(name, _ string) raft.Future {
		return node.RemoveServer(raft.ServerID(name), 0, time.Second)
	})
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		role, term := roleAndTerm(node)
		lists.Lock()
		status := map[string]any{"role": role, "term": term, "applied": lists.Applied, "digest": lists.Digest}
		lists.Unlock()
		json.NewEncoder(w).Encode(status)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
