package io.lockstep.bench.fleet;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.fleet.FleetClients.Fleet;
import io.lockstep.bench.fleet.FleetClients.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes one fleet through some events on a new cluster, and prints a row for each. */
public final class FleetRun {
  private static final int RECOVERY_SECONDS_MAX = 180;
  private static final int POLL_MILLIS = 200;

  /** The events after the start of the clients. */
  public enum Event {
    REST,
    /** Kills the first node, and starts it again after the measurement. */
    CRASH,
    /** The same with the leader. */
    FAILOVER,
    /** Stops and starts each node, as soon as the previous one serves. */
    RESTART,
    /** Kills all nodes, and starts them after a pause. */
    OUTAGE,
    /** Measures each role. With this event, all clients use one follower from their start on. */
    ROLES
  }

  private record Sample(
      double seconds, int stops, long connections, double nodeSeconds, double clientSeconds) {}

  private final RunningCluster running;
  private final FleetClients clients;
  private final Fleet fleet;
  private final int size;

  /** A holder that an event harms stops within this time. */
  private final int ttlSeconds;

  /** The voters and the observers. */
  private final int members;

  private final @Nullable MemberCosts costs;
  private final Consumer<String> out;

  /** The memory of one node before the clients came. */
  private final long emptyKibibytes;

  private FleetRun(
      RunningCluster running,
      FleetClients clients,
      Fleet fleet,
      int members,
      @Nullable MemberCosts costs,
      Consumer<String> out) {
    this.running = running;
    this.clients = clients;
    this.size = fleet.size();
    this.ttlSeconds = fleet.ttlSeconds();
    this.members = members;
    this.costs = costs;
    this.fleet = fleet;
    this.out = out;
    this.emptyKibibytes = running.nodes.memoryKibibytes().sum() / members;
  }

  /** Omits the remaining events if the fleet does not recover from one. */
  public static void run(
      FleetCluster target,
      Fleet fleet,
      List<Event> events,
      int outageSeconds,
      Path data,
      Consumer<String> out)
      throws IOException {
    out.accept(
        "\n%s, %s clients of the kind %s"
            .formatted(target.cluster().product(), fleet.size(), fleet.kind()));
    out.accept(
        "| Event | Stopped holders | All hold after, s | Handshakes begun | Nodes, cores"
            + " | Clients, cores | Nodes, us/s per client | Nodes, KiB per client"
            + " | Largest node, MiB |");
    out.accept("| --- ".repeat(9) + "|");
    try (RunningCluster running =
        RunningCluster.create(target.cluster(), target.launcher(), data)) {
      running.probeRarely();
      running.restart();
      running.fill(0, ClusterClient.KEYS);
      int members = target.ports().size();
      for (int observer = target.cluster().nodes(); observer < members; observer++) {
        running.startMember(observer);
      }
      boolean isEtcd = target.cluster() instanceof EtcdCluster;
      int perProcess = fleet.kind() == Kind.PLAIN ? FleetClients.PER_PROCESS : fleet.size();
      MemberCosts costs = events.contains(Event.ROLES) ? new MemberCosts(running) : null;
      List<Integer> ports =
          costs == null ? target.ports() : List.of(target.ports().get(costs.clientNode()));
      try (FleetClients clients = new FleetClients(fleet, ports, isEtcd, perProcess)) {
        FleetRun run = new FleetRun(running, clients, fleet, members, costs, out);
        boolean allHold = run.observe("start", run.sample(), fleet.arrivalSeconds());
        for (int i = 0; allHold && i < events.size(); i++) {
          allHold = run.cause(events.get(i), outageSeconds);
        }
      }
    }
  }

  private boolean cause(Event event, int outageSeconds) throws IOException {
    return switch (event) {
      case REST -> observe("rest", sample(), ttlSeconds);
      case CRASH -> crash("crash", 0);
      case FAILOVER -> crash("crash of the leader", running.leader());
      case RESTART -> restart();
      case OUTAGE -> outage(outageSeconds);
      case ROLES -> {
        Objects.requireNonNull(costs).print(fleet, out);
        yield true;
      }
    };
  }

  private boolean crash(String event, int node) throws IOException {
    Sample before = sample();
    running.nodes.crash(node);
    if (!observe(event, before, ttlSeconds)) {
      return false;
    }
    Sample crashed = sample();
    running.startMember(node);
    return observe("return of that node", crashed, 0);
  }

  private boolean restart() throws IOException {
    Sample before = sample();
    for (int node = 0; node < members; node++) {
      running.nodes.stop(node);
      running.startMember(node);
    }
    return observe("rolling restart", before, ttlSeconds);
  }

  /** An outage of a whole TTL stops all holders, so its row counts only the time after it. */
  private boolean outage(int seconds) throws IOException {
    Sample before = sample();
    for (int node = 0; node < members; node++) {
      running.nodes.crash(node);
    }
    running.pause(seconds * 1_000L);
    Sample down = sample();
    for (int node = 0; node < members; node++) {
      running.nodes.start(node);
    }
    return seconds < ttlSeconds
        ? observe("outage", before, ttlSeconds)
        : observe("after the outage", down, 0);
  }

  /** Waits for at least {@code secondsMin}, and until all clients hold. Returns whether they do. */
  private boolean observe(String event, Sample before, int secondsMin) throws IOException {
    double began = now();
    double lastIncomplete = began;
    int secondsMax = Math.max(RECOVERY_SECONDS_MAX, 2 * secondsMin);
    int holders;
    do {
      running.pause(POLL_MILLIS);
      running.nodes.requireRunning();
      holders = clients.counts().holders();
      lastIncomplete = holders < size ? now() : lastIncomplete;
    } while (now() - began < (holders < size ? secondsMax : secondsMin));
    Sample after = sample();
    double seconds = after.seconds - before.seconds;
    double cores = (after.nodeSeconds - before.nodeSeconds) / seconds;
    out.accept(
        String.format(
            Locale.ROOT,
            "| %s | %d | %s | %d | %.2f | %.2f | %.0f | %d | %d |",
            event,
            after.stops - before.stops,
            holders < size
                ? "only " + holders + " after " + secondsMax
                : Long.toString(Math.round(lastIncomplete - began)),
            after.connections - before.connections,
            cores,
            (after.clientSeconds - before.clientSeconds) / seconds,
            cores * 1e6 / size,
            running.nodes.memoryKibibytes().map(used -> used - emptyKibibytes).sum() / size,
            running.nodes.memoryMebibytes()));
    return holders == size;
  }

  private Sample sample() throws IOException {
    return new Sample(
        now(),
        clients.counts().stops(),
        acceptedConnections(),
        running.nodes.cpuMicros() / 1e6,
        clients.cpuTime().toMillis() / 1e3);
  }

  private static double now() {
    return System.nanoTime() / 1e9;
  }

  /** The kernel's count for the whole machine. It needs no help from a product or a client. */
  private static long acceptedConnections() throws IOException {
    List<List<String>> table =
        Files.readAllLines(Path.of("/proc/net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Long.parseLong(table.getLast().get(table.getFirst().indexOf("PassiveOpens")));
  }
}
