package io.lockstep.raft.sim;

/** The classes of fault. Each is enabled or disabled for a whole run. */
public enum Fault {
  /** Messages are lost. */
  LOSS,
  /** Messages arrive twice. */
  DUPLICATION,
  /** Messages overtake each other. */
  REORDERING,
  /** Messages sent on a cut link arrive after the cut. */
  LATE_DELIVERY,
  /** Groups of nodes cannot reach each other. */
  PARTITION,
  /** A node can send but not receive, or receive but not send. */
  ONE_WAY_CUT,
  /** A link breaks and recovers, and both ends notice. */
  FLAPPING,
  /** A node is informed that the process of a running peer has ended. */
  FALSE_GONE,
  /** A node is disconnected or down until the others have compacted entries that it needs. */
  LAGGARD,
  /** A process is killed; its writes remain. */
  KILL,
  /** A machine loses power; any part of the unforced writes may be lost. */
  POWER_CUT,
  /** All machines lose power at once. */
  POWER_CUT_OF_ALL,
  /** A process is paused while its clock continues. */
  PAUSE,
  /** One thread of a process gets no processor time for a while. */
  STALL,
  /** Forces are slow. */
  SLOW_DISK,
  /** A force fails. */
  FAILING_FORCE,
  /** There is no space for a new segment. */
  FULL_DISK,
  /** Clocks run at different rates. */
  DRIFT,
  /** Leadership is transferred on request. */
  TRANSFER,
  /** A new leader is killed, disconnected or paused at once. */
  FRESH_LEADER,
  /** A bit, a sector or the end of a file on one machine is altered. */
  ROT,
  /** Members are added, removed and replaced. */
  MEMBERSHIP,
  /**
   * A removed member joins again under its name with an empty disk. The cluster may have begun with
   * a single founder, whose data directory may have come from a restore or a recovery.
   */
  LOST_DISK,
  /** Hundreds of concurrent writes exceed the queues. */
  OVERLOAD,
  /** Lease reads are switched on and off, and faults that endanger leases occur. */
  LEASE_READS,
  /** All links have so little bandwidth that messages queue up. */
  THIN_LINKS,
  /** On all machines, each force blocks its thread, often for longer than an election timeout. */
  SLOW_DISK_OF_ALL;

  /**
   * Whether this class is enabled from a separate random stream, so that it does not affect the
   * other random choices.
   */
  boolean isDrawnSeparately() {
    return this == ROT
        || this == MEMBERSHIP
        || this == LOST_DISK
        || this == OVERLOAD
        || this == LEASE_READS
        || this == THIN_LINKS
        || this == SLOW_DISK_OF_ALL;
  }
}
