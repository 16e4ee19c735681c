// dskit members with default settings. With -instances they heartbeat in a ring; without, one member only reads it.
// A cluster prints the address of its first member, and a reader how many healthy instances it sees.
package main

import (
	"context"
	"flag"
	"fmt"
	stdlog "log"
	"time"

	"github.com/go-kit/log"
	"github.com/grafana/dskit/flagext"
	"github.com/grafana/dskit/kv/codec"
	"github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	ringKey         = "collectors/ring"
	heartbeatPeriod = 15 * time.Second
)

type fixedSeeds []string

func (fixedSeeds) Resolve(context.Context, []string) error { return nil }
func (s fixedSeeds) Addresses() []string                   { return s }

func run(service services.Service) {
	if err := services.StartAndAwaitRunning(context.Background(), service); err != nil {
		stdlog.Fatal(err)
	}
}

func startMember(config memberlist.KVConfig) (*memberlist.Client, string) {
	kv := memberlist.NewKV(config, log.NewNopLogger(), fixedSeeds(config.JoinMembers), prometheus.NewRegistry())
	run(kv)
	client, err := memberlist.NewClient(kv, ring.GetCodec())
	if err != nil {
		stdlog.Fatal(err)
	}
	return client, fmt.Sprintf("127.0.0.1:%d", kv.GetListeningPort())
}

func store(client *memberlist.Client, instances ...ring.InstanceDesc) {
	err := client.CAS(context.Background(), ringKey, func(current any) (any, bool, error) {
		desc := ring.GetOrCreateRingDesc(current)
		for _, instance := range instances {
			instance.Timestamp = time.Now().Unix()
			desc.Ingesters[instance.Id] = instance
		}
		return desc, true, nil
	})
	if err != nil {
		stdlog.Print(err)
	}
}

func newInstances(count, tokensEach int) []ring.InstanceDesc {
	instances := make([]ring.InstanceDesc, count)
	for i := range instances {
		instances[i] = ring.InstanceDesc{Id: fmt.Sprintf("ingester-%d", i), Addr: fmt.Sprintf("ingester-%d:9095", i)}
	}
	for i, token := range ring.NewRandomTokenGenerator().GenerateTokens(count*tokensEach, nil) {
		instances[i%count].Tokens = append(instances[i%count].Tokens, token)
	}
	return instances
}

func read(client *memberlist.Client) {
	var config ring.Config
	flagext.DefaultValues(&config)
	strategy := ring.NewDefaultReplicationStrategy()
	reader, err := ring.NewWithStoreClientAndStrategy(config, "bench", ringKey, client, strategy, prometheus.NewRegistry(), log.NewNopLogger())
	if err != nil {
		stdlog.Fatal(err)
	}
	run(reader)
	for range time.Tick(5 * time.Second) {
		healthy, _ := reader.GetAllHealthy(ring.Read)
		fmt.Printf("{\"healthy\":%d}\n", len(healthy.Instances))
	}
}

func main() {
	config := memberlist.KVConfig{Codecs: []codec.Codec{ring.GetCodec()}}
	config.RegisterFlags(flag.CommandLine)
	members := flag.Int("members", 1, "members in this process")
	count := flag.Int("instances", 0, "instances of all members together")
	tokens := flag.Int("tokens", 0, "tokens of each instance")
	flag.Parse()

	first, address := startMember(config)
	if *count == 0 {
		read(first)
	}
	// Stored at once, and copied by each join: one by one, each member would rebuild a large ring a thousand times.
	instances := newInstances(*count, *tokens)
	store(first, instances...)
	clients := []*memberlist.Client{first}
	config.JoinMembers = []string{address}
	for len(clients) < *members {
		client, _ := startMember(config)
		clients = append(clients, client)
	}
	fmt.Printf("%q\n", address)
	ticks := time.Tick(heartbeatPeriod / time.Duration(*count))
	for i := 0; ; i = (i + 1) % *count {
		<-ticks
		go store(clients[i%*members], instances[i])
	}
}
