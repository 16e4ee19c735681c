//go:build current

package main

import (
	"github.com/go-kit/log"
	"github.com/grafana/dskit/dns"
	"github.com/prometheus/client_golang/prometheus"
)

func newDNSProvider(resolver dns.ResolverType, logger log.Logger, reg prometheus.Registerer) *dns.Provider {
	const maxIdleConnections = 2
	return dns.NewProvider(resolver, maxIdleConnections, logger, reg)
}
