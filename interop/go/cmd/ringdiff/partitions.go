package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/grafana/dskit/ring"
)

type fixedPartitions struct{ ring *ring.PartitionRing }

func (f fixedPartitions) PartitionRing() *ring.PartitionRing { return f.ring }

// partitionLines first tells whether queries work. Then it gives the active partition of each key, with its healthy
// owners.
func (o *openRing) partitionLines(asked request) ([]string, error) {
	value, err := ring.GetPartitionRingCodec().Decode(asked.Partitions)
	if err != nil {
		return nil, fmt.Errorf("decode partition ring: %w", err)
	}
	desc := value.(*ring.PartitionRingDesc)
	partitions := o.withOwners(*desc)
	for _, wanted := range asked.Shards {
		lookback := time.Duration(wanted.LookbackMs) * time.Millisecond
		partitions, err = partitions.ShuffleShardWithLookback(wanted.Tenant, wanted.Size, lookback, time.UnixMilli(asked.NowUnixMs))
		if err != nil {
			return nil, err
		}
	}
	lines := []string{"work"}
	if _, err := partitions.GetReplicationSetsForOperation(asked.Operation.Operation); err != nil {
		lines[0] = errorLine(err)
	}
	for _, key := range o.keys {
		id, err := partitions.PartitionRing().ActivePartitionForKey(key)
		if err != nil {
			lines = append(lines, "! no active partition")
			continue
		}
		alone := o.withOwners(desc.WithPartitions(map[int32]struct{}{id: {}}))
		owners := []string{}
		// The only error is that no owner is healthy.
		if sets, err := alone.GetReplicationSetsForOperation(asked.Operation.Operation); err == nil {
			owners = sets[0].GetIDs()
		}
		slices.Sort(owners)
		lines = append(lines, fmt.Sprintf("%d: %s", id, strings.Join(owners, " ")))
	}
	return lines, nil
}

func (o *openRing) withOwners(desc ring.PartitionRingDesc) *ring.PartitionInstanceRing {
	return ring.NewPartitionInstanceRing(fixedPartitions{ring.NewPartitionRing(desc)}, o.ring, o.timeout)
}
