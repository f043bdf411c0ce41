// Lists on Dragonboat, with its own log store and transport. Every node serves reads and appends.
//
//	ADDRESS=HOST:PORT lists OWN-ID RAFT-ADDRESS…
package main

import (
	"context"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/raftio"
	"github.com/lni/dragonboat/v3/statemachine"
)

const cluster = 1

// The number of applied commands, and their checksum.
type progress struct {
	Applied uint64
	Digest  uint32
}

// Dragonboat holds a lock around each method.
type machine struct {
	Lists    map[string][]json.Number
	Progress progress
}

func newMachine(_, _ uint64) statemachine.IStateMachine {
	return &machine{Lists: map[string][]json.Number{}}
}

func (m *machine) Update(command []byte) (statemachine.Result, error) {
	key, element, _ := strings.Cut(string(command), "/")
	m.Lists[key] = append(m.Lists[key], json.Number(element))
	m.Progress = progress{m.Progress.Applied + 1, crc32.Update(m.Progress.Digest, crc32.IEEETable, command)}
	return statemachine.Result{}, nil
}

func (m *machine) Lookup(key any) (any, error) {
	if key == nil {
		return m.Progress, nil
	}
	return append([]json.Number{}, m.Lists[key.(string)]...), nil
}

func (m *machine) SaveSnapshot(to io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	return json.NewEncoder(to).Encode(m)
}

func (m *machine) RecoverFromSnapshot(from io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	clear(m.Lists)
	return json.Unmarshal(must(io.ReadAll(from)), m)
}

func (m *machine) Close() error { return nil }

type leadership struct {
	atomic.Pointer[raftio.LeaderInfo]
}

func (l *leadership) LeaderUpdated(info raftio.LeaderInfo) { l.Store(&info) }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func start(id uint64, addresses []string, leader *leadership) *dragonboat.NodeHost {
	members := map[uint64]string{}
	for i, address := range addresses {
		members[uint64(i+1)] = address
	}
	// The default sizes are for thousands of Raft groups, and this is one.
	store := config.GetTinyMemLogDBConfig()
	store.Shards = 1
	engine := config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 2, CloseShards: 1}
	host := must(dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir:       "data",
		RaftAddress:       members[id],
		RTTMillisecond:    50,
		RaftEventListener: leader,
		Expert:            config.ExpertConfig{LogDB: store, Engine: engine},
	}))
	err := host.StartCluster(members, false, newMachine, config.Config{
		ClusterID:          cluster,
		NodeID:             id,
		CheckQuorum:        true,
		HeartbeatRTT:       1,
		ElectionRTT:        10,
		SnapshotEntries:    16,
		CompactionOverhead: 8,
	})
	return must(host, err)
}

func handle(pattern string, serve func(context.Context, *http.Request) (any, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		switch result, err := serve(ctx, r); {
		case errors.Is(err, dragonboat.ErrClusterNotReady):
			http.Error(w, err.Error(), http.StatusMisdirectedRequest)
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			json.NewEncoder(w).Encode(result)
		}
	})
}

func main() {
	id := must(strconv.ParseUint(os.Args[1], 10, 64))
	addresses := os.Args[2:]
	var leader leadership
	leader.Store(&raftio.LeaderInfo{})
	host := start(id, addresses, &leader)
	handle("/read/{key}", func(ctx context.Context, r *http.Request) (any, error) {
		return host.SyncRead(ctx, cluster, r.PathValue("key"))
	})
	handle("/append/{command...}", func(ctx context.Context, r *http.Request) (any, error) {
		_, err := host.SyncPropose(ctx, host.GetNoOPSession(cluster), []byte(r.PathValue("command")))
		return true, err
	})
	handle("/transfer", func(context.Context, *http.Request) (any, error) {
		return true, host.RequestLeaderTransfer(cluster, id%uint64(len(addresses))+1)
	})
	handle("/status", func(context.Context, *http.Request) (any, error) {
		result, err := host.StaleRead(cluster, nil)
		if err != nil {
			return nil, err
		}
		own := result.(progress)
		info := leader.Load()
		role := "follower"
		if info.LeaderID == id {
			role = "leader"
		}
		return map[string]any{"role": role, "term": info.Term, "applied": own.Applied, "digest": own.Digest}, nil
	})
	log.Fatal(http.ListenAndServe(os.Getenv("ADDRESS"), nil))
}
