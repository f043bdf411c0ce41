// A client program for the workload feed, with etcd's own library.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

type object = map[string]any

type request struct {
	ID, Client int
	F, Key     string
	Value      json.RawMessage
}

type client struct {
	*etcd.Client
	streams sync.Map
}

var clients sync.Map

func parse[T any](r request) (value T) {
	if err := json.Unmarshal(r.Value, &value); err != nil {
		panic(err)
	}
	return value
}

type update struct {
	Changes [][2]any
	Bytes   int
}

func (c *client) change(ctx context.Context, u update) (any, error) {
	var steps []etcd.Op
	for _, change := range u.Changes {
		if key, value := change[0].(string), change[1]; value == nil {
			steps = append(steps, etcd.OpDelete(key))
		} else {
			steps = append(steps, etcd.OpPut(key, fmt.Sprintf("%-*v", u.Bytes, value)))
		}
	}
	done, err := c.Txn(ctx).Then(steps...).Commit()
	if err != nil {
		return nil, err
	}
	made := [][3]any{}
	for i, change := range u.Changes {
		if change[1] != nil || done.Responses[i].GetResponseDeleteRange().Deleted > 0 {
			made = append(made, [3]any{done.Header.Revision, change[0], change[1]})
		}
	}
	return made, nil
}

func (c *client) nextMessage(stream int) (any, error) {
	responses, _ := c.streams.Load(stream)
	response, isOpen := <-responses.(etcd.WatchChan)
	switch {
	case response.CompactRevision > 0:
		return object{"compacted": response.CompactRevision - 1}, nil
	case !isOpen || response.Err() != nil:
		return nil, response.Err()
	case response.IsProgressNotify():
		return object{"upTo": response.Header.Revision}, nil
	}
	changes := [][3]any{}
	for _, event := range response.Events {
		// A delete has no value, which becomes null.
		changes = append(changes, [3]any{event.Kv.ModRevision, string(event.Kv.Key), json.RawMessage(event.Kv.Value)})
	}
	return object{"changes": changes}, nil
}

func execute(r request) (any, error) {
	if r.F == "open" {
		endpoints := []string{parse[struct{ Host string }](r).Host + ":2379"}
		opened, err := etcd.New(etcd.Config{Endpoints: endpoints, DialKeepAliveTime: 10 * time.Second})
		if err == nil {
			clients.Store(r.Client, &client{Client: opened})
		}
		return nil, err
	}
	found, isOpen := clients.Load(r.Client)
	if !isOpen {
		return nil, errors.New("the client is closed")
	}
	c := found.(*client)
	ctx := c.Ctx()
	switch r.F {
	case "change":
		return c.change(ctx, parse[update](r))
	case "read":
		got, err := c.Get(ctx, r.Key)
		if err != nil || len(got.Kvs) == 0 {
			return nil, err
		}
		return json.RawMessage(got.Kvs[0].Value), nil
	case "compact":
		_, err := c.Compact(ctx, parse[int64](r))
		return nil, err
	case "watch":
		watch := parse[struct {
			Stream int
			After  int64
			Prefix string
		}](r)
		c.streams.Store(watch.Stream, c.Watch(ctx, watch.Prefix, etcd.WithPrefix(), etcd.WithRev(watch.After+1)))
		return nil, nil
	case "nextMessage":
		return c.nextMessage(parse[int](r))
	case "requestMarker":
		return nil, c.RequestProgress(ctx)
	default: // close
		clients.Delete(r.Client)
		return nil, c.Close()
	}
}

func main() {
	responses := make(chan object, 1)
	responses <- object{"methods": []string{"change", "read", "compact", "watch", "nextMessage", "requestMarker"}}
	go func() {
		for response := range responses {
			json.NewEncoder(os.Stdout).Encode(response)
		}
	}()
	for input := json.NewDecoder(os.Stdin); ; {
		var r request
		if input.Decode(&r) != nil {
			return
		}
		go func() {
			if value, err := execute(r); err != nil {
				responses <- object{"id": r.ID, "type": "info", "error": err.Error()}
			} else {
				responses <- object{"id": r.ID, "type": "ok", "value": value}
			}
		}()
	}
}
