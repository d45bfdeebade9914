package io.lockstep.bench.fleet;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Takes one fleet through some events on a new cluster, and prints a row for each. */
public final class FleetRun {
  /** The TTL of the clients. A holder that an event harms stops within this time. */
  private static final int TTL_SECONDS = 15;

  private static final int OUTAGE_MILLIS = 20_000;
  private static final int RECOVERY_SECONDS_MAX = 180;
  private static final int POLL_MILLIS = 200;

  /** The events after the start of the clients. */
  public enum Event {
    REST,
    /** Kills the first node, and starts it again after the measurement. */
    CRASH,
    /** Stops and starts each node, as soon as the previous one serves. */
    RESTART,
    /** Kills all nodes, and starts them 20 s later. */
    OUTAGE
  }

  /** The clients of a run. */
  public record Fleet(Path program, FleetClients.Kind kind, int size, Path certificate) {}

  private record Sample(
      double seconds, int stops, long connections, double nodeSeconds, double clientSeconds) {}

  private final RunningCluster running;
  private final FleetClients clients;
  private final int size;
  private final Consumer<String> out;

  /** The memory of one node before the clients came. */
  private final long emptyKibibytes;

  private FleetRun(RunningCluster running, FleetClients clients, int size, Consumer<String> out) {
    this.running = running;
    this.clients = clients;
    this.size = size;
    this.out = out;
    this.emptyKibibytes = running.nodes.memoryKibibytes().sum() / running.cluster.nodes();
  }

  /** Omits the remaining events if the fleet does not recover from one. */
  public static void run(
      SecureCluster secure, Fleet fleet, List<Event> events, Path data, Consumer<String> out)
      throws IOException {
    out.accept(
        "\n%s, %s clients of the kind %s"
            .formatted(secure.cluster().product(), fleet.size, fleet.kind));
    out.accept(
        "| Event | Stopped holders | All hold after, s | Handshakes begun | Nodes, cores"
            + " | Clients, cores | Nodes, us/s per client | Nodes, KiB per client"
            + " | Largest node, MiB |");
    out.accept("| --- ".repeat(9) + "|");
    try (RunningCluster running =
        RunningCluster.create(secure.cluster(), secure.launcher(), data)) {
      running.probeRarely();
      running.restart();
      running.fill(0, ClusterClient.KEYS);
      try (FleetClients clients =
          new FleetClients(
              fleet.program, fleet.kind, fleet.size, secure.ports(), fleet.certificate)) {
        FleetRun run = new FleetRun(running, clients, fleet.size, out);
        boolean allHold = run.observe("start", run.sample(), TTL_SECONDS);
        for (int i = 0; allHold && i < events.size(); i++) {
          allHold = run.cause(events.get(i));
        }
      }
    }
  }

  private boolean cause(Event event) throws IOException {
    Sample before = sample();
    return switch (event) {
      case REST -> observe("rest", before, TTL_SECONDS);
      case CRASH -> {
        running.nodes.crash(0);
        boolean allHold = observe("crash", before, TTL_SECONDS);
        if (allHold) {
          Sample crashed = sample();
          running.startMember(0);
          allHold = observe("return of that node", crashed, 0);
        }
        yield allHold;
      }
      case RESTART -> {
        for (int node : running.allNodes()) {
          running.nodes.stop(node);
          running.startMember(node);
        }
        yield observe("rolling restart", before, TTL_SECONDS);
      }
      case OUTAGE -> {
        running.allNodes().forEach(running.nodes::crash);
        running.pause(OUTAGE_MILLIS);
        Sample down = sample();
        for (int node : running.allNodes()) {
          running.nodes.start(node);
        }
        yield observe("after the outage", down, 0);
      }
    };
  }

  /** Waits for at least {@code secondsMin}, and until all clients hold. Returns whether they do. */
  private boolean observe(String event, Sample before, int secondsMin) throws IOException {
    double began = now();
    double lastIncomplete = began;
    int holders;
    do {
      running.pause(POLL_MILLIS);
      running.nodes.requireRunning();
      holders = clients.counts().holders();
      lastIncomplete = holders < size ? now() : lastIncomplete;
    } while (now() - began < (holders < size ? RECOVERY_SECONDS_MAX : secondsMin));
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
                ? "only " + holders + " after " + RECOVERY_SECONDS_MAX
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
