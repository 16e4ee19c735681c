package main

import (
	"fmt"
	"maps"
	"strings"
	"sync"

	"github.com/hashicorp/memberlist"
)

// member is one memberlist with its delegates.
type member struct {
	host    *host
	name    string
	list    *memberlist.Memberlist
	keyring *memberlist.Keyring
	queue   *memberlist.TransmitLimitedQueue
	relayed sync.Map
	mu      sync.Mutex
	meta    []byte
	// The metadata of the live members, by name. memberlist changes its own nodes without a lock that we could take.
	views map[string]string
}

func (m *member) send(args arguments) error {
	for _, node := range m.list.Members() {
		if node.Name != args.To {
			continue
		}
		if args.Reliable {
			return m.list.SendReliable(node, []byte(args.Text))
		}
		return m.list.SendBestEffort(node, []byte(args.Text))
	}
	return fmt.Errorf("%s does not know %s", m.name, args.To)
}

func (m *member) setMeta(text string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.meta = []byte(text)
}

func (m *member) view() map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.views)
}

func (m *member) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.views)
}

func (m *member) NodeMeta(int) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.meta
}

func (m *member) NotifyMsg(message []byte) {
	text := string(message)
	m.host.record(m.name, "message", text)
	if !strings.HasPrefix(text, "relay ") {
		return
	}
	if _, seen := m.relayed.LoadOrStore(text, true); !seen {
		m.queue.QueueBroadcast(broadcast(text))
	}
}

func (m *member) GetBroadcasts(overhead, limit int) [][]byte {
	return m.queue.GetBroadcasts(overhead, limit)
}

func (m *member) LocalState(bool) []byte        { return nil }
func (m *member) MergeRemoteState([]byte, bool) {}

func (m *member) NotifyJoin(node *memberlist.Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.views[node.Name] = string(node.Meta)
}

func (m *member) NotifyUpdate(node *memberlist.Node) {
	m.NotifyJoin(node)
	m.host.record(m.name, "updated", string(node.Meta))
}

func (m *member) NotifyLeave(node *memberlist.Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.views, node.Name)
	m.host.record(m.name, "gone", node.Name)
}

type broadcast string

func (b broadcast) Invalidates(memberlist.Broadcast) bool { return false }
func (b broadcast) Message() []byte                       { return []byte(b) }
func (b broadcast) Finished()                             {}
