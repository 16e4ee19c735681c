// Command discover resolves the join entries in its arguments with dskit's DNS provider, and prints
//
//	{"addresses":[…],"failed":…}
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"github.com/go-kit/log"
	"github.com/grafana/dskit/dns"
)

func main() {
	provider := dns.NewProvider(log.NewNopLogger(), nil, dns.GolangResolverType)
	failure := provider.Resolve(context.Background(), os.Args[1:])
	result := map[string]any{"addresses": append([]string{}, provider.Addresses()...), "failed": failure != nil}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		fmt.Fprintln(os.Stderr, "discover:", err)
		os.Exit(1)
	}
}
