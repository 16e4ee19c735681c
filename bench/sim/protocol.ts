/** A cluster to simulate, and its phases. Each runs in a process of its own. */
export interface SimTask {
  readonly name: string;
  readonly nodes: number;
  /** `membership`: only gossip, which joins through three members. `full`: with store and ring, and joining through DNS. */
  readonly mode: 'membership' | 'full';
  /** Number of nodes in the DNS. In mode `full`, nodes join through all of them. Default: all nodes. */
  readonly listed?: number;
  /**
   * `tcp`: packets of up to 10 MiB over TCP, as ml-server sends them. Default in mode `membership`: datagrams of 1,400
   * bytes.
   */
  readonly packets?: 'tcp';
  /** Settings that differ from the defaults of ml-server. */
  readonly memberlist?: Readonly<Record<string, number | boolean>>;
  /** Virtual seconds in which nothing happens, after the cluster has converged. */
  readonly steadyS: number;
  /**
   * Virtual seconds for which 30 % of the nodes are then partitioned; 0 for none. The run ends when all views are equal
   * again.
   */
  readonly partitionS: number;
  /** Whether to take a CPU profile. It makes the run slower. */
  readonly profile: boolean;
  /** The memory limit for JavaScript objects, in MiB. */
  readonly heapMiB: number;
}

/** The cost of one phase. */
export interface PhaseCost {
  readonly phase: string;
  readonly virtualS: number;
  readonly wallS: number;
  /** CPU time of the whole process, including the garbage collector. */
  readonly cpuS: number;
  readonly events: number;
  /** Bytes that all nodes sent, in packets and streams. */
  readonly networkBytes: number;
  /**
   * Memory of objects and buffers after a full garbage collection at the end of the phase, without that before the
   * first phase.
   */
  readonly heldBytes: number;
  /** The largest memory of the process so far. */
  readonly peakBytes: number;
  /** Whether all views were equal at the end. */
  readonly converged: boolean;
  /** The smallest and the largest number of members that a node sees at the end. */
  readonly fewestMembers: number;
  readonly mostMembers: number;
  readonly hotSpots: readonly HotSpot[];
}

/** A function in a CPU profile. */
export interface HotSpot {
  /** Its name and its file. */
  readonly where: string;
  /** Its share of the CPU time, without the functions that it called. */
  readonly share: number;
}

/** The result of a run. */
export interface SimRun {
  readonly task: SimTask;
  /** The commit of the code that ran. */
  readonly code: string;
  readonly phases: readonly PhaseCost[];
}
