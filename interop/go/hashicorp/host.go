package main

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

const spreadTimeout = 20 * time.Second

// The arguments of all commands. interop/go-peers/hashicorp/protocol.ts says which takes what.
type arguments struct {
	Name, Label, To, Text string
	Port                  int
	Join                  []string
	Keys                  []string
	Reliable              bool
}

type event struct {
	By      string  `json:"by"`
	Type    string  `json:"type"`
	Subject string  `json:"subject"`
	UnixMs  float64 `json:"unixMs"`
}

type host struct {
	commands sync.Mutex
	members  map[string]*member
	eventsMu sync.Mutex
	events   []event
}

func (h *host) run(command string, args arguments) (any, error) {
	h.commands.Lock()
	defer h.commands.Unlock()
	switch command {
	case "add":
		return h.add(args)
	case "views":
		return h.views(), nil
	case "events":
		h.eventsMu.Lock()
		defer h.eventsMu.Unlock()
		events := h.events
		h.events = []event{}
		return events, nil
	case "keys":
		for _, m := range h.members {
			if err := setKeys(m.keyring, args.Keys); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
	m, ok := h.members[args.Name]
	if !ok {
		return nil, fmt.Errorf("no member is named %q", args.Name)
	}
	switch command {
	case "meta":
		m.setMeta(args.Text)
		return nil, m.list.UpdateNode(spreadTimeout)
	case "send":
		return nil, m.send(args)
	case "broadcast":
		m.queue.QueueBroadcast(broadcast(args.Text))
		return nil, nil
	case "leave":
		if err := m.list.Leave(spreadTimeout); err != nil {
			return nil, err
		}
		fallthrough
	case "kill":
		delete(h.members, args.Name)
		return nil, m.list.Shutdown()
	}
	return nil, fmt.Errorf("unknown command %q", command)
}

func (h *host) add(args arguments) (string, error) {
	config := memberlist.DefaultLANConfig()
	config.Name = fmt.Sprintf("%s-%08x", args.Name, rand.Uint32())
	config.BindAddr, config.BindPort, config.AdvertisePort = "127.0.0.1", args.Port, args.Port
	config.Label = args.Label
	config.Logger = log.New(withoutDebug{}, "", 0)
	m := &member{host: h, name: config.Name, keyring: &memberlist.Keyring{}, views: map[string]string{}}
	m.queue = &memberlist.TransmitLimitedQueue{NumNodes: m.count, RetransmitMult: config.RetransmitMult}
	if err := setKeys(m.keyring, args.Keys); err != nil {
		return "", err
	}
	config.Keyring, config.Delegate, config.Events = m.keyring, m, m
	var err error
	if m.list, err = memberlist.Create(config); err != nil {
		return "", err
	}
	if _, err = m.list.Join(args.Join); err != nil {
		m.list.Shutdown()
		return "", err
	}
	h.members[m.name] = m
	return m.name, nil
}

func (h *host) views() map[string]map[string]string {
	views := map[string]map[string]string{}
	for name, m := range h.members {
		views[name] = m.view()
	}
	return views
}

func (h *host) record(by, kind, subject string) {
	h.eventsMu.Lock()
	defer h.eventsMu.Unlock()
	h.events = append(h.events, event{by, kind, subject, float64(time.Now().UnixMicro()) / 1000})
}

// setKeys makes the keyring hold these keys and no others, with the first as its primary key.
func setKeys(keyring *memberlist.Keyring, encoded []string) error {
	var keys [][]byte
	for _, text := range encoded {
		key, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			return err
		}
		if err := keyring.AddKey(key); err != nil {
			return err
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil
	}
	if err := keyring.UseKey(keys[0]); err != nil {
		return err
	}
	for _, old := range slices.Clone(keyring.GetKeys()) {
		if !slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Equal(key, old) }) {
			if err := keyring.RemoveKey(old); err != nil {
				return err
			}
		}
	}
	return nil
}

type withoutDebug struct{}

func (withoutDebug) Write(line []byte) (int, error) {
	if bytes.HasPrefix(line, []byte("[DEBUG]")) {
		return len(line), nil
	}
	return os.Stderr.Write(line)
}
