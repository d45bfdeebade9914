package io.lockstep.system.production;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** What the test bed does while holders keep their grants. */
enum Disturbance {
  LARGE_HTTP_WRITES,
  SLOW_DISKS,
  FLOOD_ON_SLOW_DISKS,
  CUT_OFF_LEADER,
  LARGE_GRPC_WRITES,
  LARGE_ZOOKEEPER_WRITES,
  SMALL_HTTP_WRITES,
  SMALL_GRPC_WRITES,
  SMALL_ZOOKEEPER_WRITES,
  LARGE_READS,
  BACKUP,
  JOINING_MEMBER,
  FULL_QUOTA,
  ROLLING_RESTART,
  SLOW_ELECTION;

  /** Writes the data that it needs, before any client starts. */
  void prepare(TestBed bed) {
    switch (this) {
      case BACKUP, FULL_QUOTA -> StoredData.fill(bed);
      case JOINING_MEMBER -> StoredData.fillSnapshot(bed);
      default -> {}
    }
  }

  /** Disturbs the cluster. The caller repairs links, disks and stopped nodes. */
  void run(Scene scene) throws Exception {
    switch (this) {
      case LARGE_HTTP_WRITES -> Floods.largeWrites(scene, Protocol.HTTP);
      case LARGE_GRPC_WRITES -> Floods.largeWrites(scene, Protocol.GRPC);
      case LARGE_ZOOKEEPER_WRITES -> Floods.largeWrites(scene, Protocol.ZOOKEEPER);
      case SMALL_HTTP_WRITES -> Floods.smallWrites(scene, Protocol.HTTP);
      case SMALL_GRPC_WRITES -> Floods.smallWrites(scene, Protocol.GRPC);
      case SMALL_ZOOKEEPER_WRITES -> Floods.smallWrites(scene, Protocol.ZOOKEEPER);
      case LARGE_READS -> Floods.largeReads(scene);
      case SLOW_DISKS -> SlowDisks.onAllNodes(scene);
      case FLOOD_ON_SLOW_DISKS -> SlowDisks.underLargeWrites(scene);
      case SLOW_ELECTION -> SlowDisks.duringElection(scene);
      case CUT_OFF_LEADER -> CutOffLeader.run(scene);
      case BACKUP -> Maintenance.backUp(scene);
      case JOINING_MEMBER -> Maintenance.addMember(scene);
      case ROLLING_RESTART -> Maintenance.restartEachNode(scene);
      case FULL_QUOTA -> FullQuota.run(scene);
    }
  }

  /** At least one TTL, so that no holder lasts without a renewal. */
  Duration length() {
    return Duration.ofSeconds(
        switch (this) {
          case LARGE_HTTP_WRITES, SLOW_DISKS, FLOOD_ON_SLOW_DISKS -> 25;
          case CUT_OFF_LEADER, JOINING_MEMBER -> 20;
          default -> 15;
        });
  }

  Set<Harm> allowedHarm() {
    return switch (this) {
      case ROLLING_RESTART -> Set.of(Harm.DISCONNECTED);
      case CUT_OFF_LEADER -> Set.of(Harm.DISCONNECTED, Harm.IN_DOUBT);
      // The syncs of an election follow each other, and together can outlast a session.
      case SLOW_ELECTION -> Set.of(Harm.values());
      default -> Set.of();
    };
  }

  boolean restartsNodes() {
    return this == ROLLING_RESTART || this == SLOW_ELECTION;
  }

  static Disturbance named(String name) {
    return Stream.of(values())
        .filter(kind -> kind.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("no kind '" + name + "'; see --production --help"));
  }

  /** The name on the command line, such as {@code slow-disks}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
