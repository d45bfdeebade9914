package io.lockstep.system.faults;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import java.util.ArrayList;
import java.util.List;

/** Cuts links in one or both directions, and slows them down. */
public final class LinkFaults {
  private static final int LOST_PERCENT = 20;
  private static final long DELAY_MILLIS_MIN = 50;
  private static final long DELAY_MILLIS_MAX = 150;
  private static final long FLAP_MILLIS = 300;
  private static final long CATCH_UP_MILLIS = 1_500;

  private LinkFaults() {}

  static Fault symmetricSplit(FaultyCluster cluster) {
    List<TestNodeProcess> minority = cluster.some((cluster.nodes.size() - 1) / 2, cluster.nodes);
    return splitOff(cluster, minority);
  }

  static Fault leaderInMinority(FaultyCluster cluster) {
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> minority = new ArrayList<>(List.of(leader));
    int others = (cluster.nodes.size() - 1) / 2 - 1;
    minority.addAll(cluster.some(others, cluster.local.except(leader)));
    return splitOff(cluster, minority);
  }

  private static Fault splitOff(FaultyCluster cluster, List<TestNodeProcess> minority) {
    List<TestNodeProcess> majority = new ArrayList<>(cluster.nodes);
    majority.removeAll(minority);
    cluster.split(minority, majority);
    return cluster::healLinks;
  }

  static Fault oneWayIn(FaultyCluster cluster) {
    TestNodeProcess deaf = leaderOrAnother(cluster);
    cluster.local.except(deaf).forEach(speaker -> cluster.silence(speaker, deaf));
    return cluster::healLinks;
  }

  static Fault oneWayOut(FaultyCluster cluster) {
    TestNodeProcess mute = leaderOrAnother(cluster);
    cluster.local.except(mute).forEach(listener -> cluster.silence(mute, listener));
    return cluster::healLinks;
  }

  private static TestNodeProcess leaderOrAnother(FaultyCluster cluster) {
    TestNodeProcess leader = cluster.leader();
    return cluster.random.nextBoolean()
        ? leader
        : cluster.some(1, cluster.local.except(leader)).getFirst();
  }

  static Fault bridge(FaultyCluster cluster) {
    List<TestNodeProcess> order = cluster.some(cluster.nodes.size(), cluster.nodes);
    int half = (order.size() - 1) / 2;
    cluster.split(order.subList(0, half), order.subList(half + 1, order.size()));
    return cluster::healLinks;
  }

  static Fault ring(FaultyCluster cluster) {
    List<TestNodeProcess> order = cluster.some(cluster.nodes.size(), cluster.nodes);
    int size = order.size();
    for (int from = 0; from < size; from++) {
      for (int steps = 1; steps < size; steps++) {
        boolean neighbour = steps == 1 || size > 3 && steps == size - 1;
        if (!neighbour) {
          cluster.silence(order.get(from), order.get((from + steps) % size));
        }
      }
    }
    return cluster::healLinks;
  }

  static Fault flappingLink(FaultyCluster cluster) {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess follower = cluster.some(1, cluster.local.except(leader)).getFirst();
    Recurring flaps =
        Recurring.start(
            "flapping-link",
            round -> {
              cluster.links.interrupt(leader, follower);
              round.pause(FLAP_MILLIS);
              cluster.links.restore(leader, follower);
              round.pause(FLAP_MILLIS);
            });
    return flaps::end;
  }

  /** A node loses its connections and continues at a new address. */
  static Fault moveMember(FaultyCluster cluster) throws Exception {
    TestNodeProcess moving = leaderOrAnother(cluster);
    boolean restarts = cluster.random.nextBoolean();
    if (restarts) {
      moving.kill9();
    }
    cluster.hosts().host(moving).move();
    return () -> {
      if (restarts) {
        moving.start();
      }
    };
  }

  /**
   * A node receives nothing for a while, then everything at once, repeatedly. A constant delay of
   * seconds would close its connections.
   */
  public static Fault lag(FaultyCluster cluster, TestNodeProcess late, long millis) {
    List<LinkProxy> ways =
        cluster.asked().stream()
            .filter(from -> from != late)
            .map(from -> cluster.proxy(from, late))
            .toList();
    Recurring lagging =
        Recurring.start(
            "lag",
            round -> {
              ways.forEach(way -> way.hold(Way.TO_TARGET));
              round.pause(millis);
              ways.forEach(LinkProxy::heal);
              round.pause(CATCH_UP_MILLIS);
            });
    return lagging::end;
  }

  static Fault loss(FaultyCluster cluster) {
    cluster.links.lose(LOST_PERCENT);
    return cluster::healLinks;
  }

  static Fault delay(FaultyCluster cluster) {
    cluster.links.delay(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX);
    return cluster::healLinks;
  }

  static Fault duplicateAndReorder(FaultyCluster cluster) {
    Recurring mixing =
        Recurring.start(
            "duplicate-and-reorder",
            round -> {
              List<TestNodeProcess> pair = cluster.some(2, cluster.nodes);
              LinkProxy proxy = cluster.proxy(pair.getFirst(), pair.getLast());
              proxy.hold(Way.TO_TARGET);
              round.pause(100);
              proxy.strand();
              proxy.heal();
              round.pause(300);
              proxy.release();
              proxy.replay();
            });
    return mixing::end;
  }
}
