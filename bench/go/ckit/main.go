// Command ckit runs an idle cluster of grafana/ckit in one process, and prints a line once it has formed.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/grafana/ckit"
	"github.com/grafana/ckit/peer"
	"github.com/grafana/ckit/shard"
)

// As in Alloy.
const tokens = 512

func main() {
	size := flag.Int("size", 3, "number of members")
	flag.Parse()
	var nodes []*ckit.Node
	var seeds []string
	for len(nodes) < *size {
		socket, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			log.Fatal(err)
		}
		node, err := participate(fmt.Sprintf("member-%d", len(nodes)), socket, seeds)
		if err != nil {
			log.Fatal(err)
		}
		nodes = append(nodes, node)
		time.Sleep(time.Second / 4)
		if seeds == nil {
			seeds = []string{socket.Addr().String()}
		}
	}
	for _, node := range nodes {
		for len(node.Peers()) < *size {
			time.Sleep(time.Second)
		}
	}
	fmt.Println("joined")
	select {}
}

// participate starts a member that gossips over HTTP/2 without TLS.
func participate(name string, socket net.Listener, seeds []string) (*ckit.Node, error) {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	config := ckit.Config{Name: name, AdvertiseAddr: socket.Addr().String(), Sharder: shard.Ring(tokens)}
	node, err := ckit.NewNode(&http.Client{Transport: &http.Transport{Protocols: &protocols}}, config)
	if err != nil {
		return nil, err
	}
	_, handler := node.Handler()
	server := http.Server{Handler: handler, Protocols: &protocols}
	go func() { log.Fatal(server.Serve(socket)) }()
	if err := node.Start(seeds); err != nil {
		return nil, err
	}
	// The call returns only when gossip has spread the change.
	go func() {
		if err := node.ChangeState(context.Background(), peer.StateParticipant); err != nil {
			log.Fatal(err)
		}
	}()
	return node, nil
}
