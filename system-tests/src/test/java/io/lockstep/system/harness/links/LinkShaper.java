package io.lockstep.system.harness.links;

import io.lockstep.system.harness.NativeCode;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives the links between some hosts a delay and a bandwidth. A packet first passes a process on
 * its host that delays it, and then a queue that drops what does not fit, as that of a switch does.
 * The processes end with the network.
 */
public final class LinkShaper {
  private static final int QUEUE_MILLIS = 50;

  /** The most bytes that pass a link at once. */
  private static final int BURST_BYTES = 16_384;

  private final Path folder;
  private final Path delayProgram;
  private final Duration delay;
  private final List<NetworkHost> hosts = new ArrayList<>();

  /** Keeps its files in this folder. The delay is that of one direction. */
  public LinkShaper(Path folder, Duration delay) throws IOException {
    this.folder = folder;
    this.delay = delay;
    delayProgram = NativeCode.compile("packet-delay", folder);
  }

  /** Delays the packets between this host and the earlier ones. Set the bandwidth afterwards. */
  public void add(NetworkHost host) throws IOException {
    if (hosts.contains(host)) {
      return;
    }
    if (delay.isZero()) {
      hosts.add(host);
      return;
    }
    // The host's own packets use table 10. After the delay, it forwards them by the main table.
    host.run(
        """
        set -e
        ip tuntap add mode tun name delay vnet_hdr
        ip link set delay gso_max_size %1$d up
        ip link set eth0 gso_max_size %1$d
        ip rule add iif lo lookup 10
        cd /proc/sys/net/ipv4
        echo 1 | tee ip_forward conf/delay/accept_local
        echo 0 | tee conf/{all,delay,eth0}/rp_filter
        """
            .formatted(BURST_BYTES));
    String micros = Long.toString(delay.toNanos() / 1_000);
    // A real link does not wait for a processor.
    Program.on(host, folder, List.of("nice", "-n", "-15", delayProgram.toString(), "delay", micros))
        .awaitOutput("ready");
    for (NetworkHost other : hosts) {
      route(host, other);
      route(other, host);
    }
    hosts.add(host);
  }

  /** Names Linux's usual congestion control, so that the machine's setting does not matter. */
  private static void route(NetworkHost from, NetworkHost to) {
    from.run(
        "ip route add %s dev delay src %s table 10 congctl cubic"
            .formatted(to.address(), from.address()));
  }

  /** Limits each direction between any two of the hosts. Their other traffic has no limit. */
  public void limitEachLink(long bytesPerSecond) {
    replaceQueues(queuesTo(hosts, bytesPerSecond));
  }

  /** Limits only the links to and from one host. */
  public void limitLinksOf(NetworkHost limited, long bytesPerSecond) {
    for (NetworkHost host : hosts) {
      replaceQueues(
          host, queuesTo(host.equals(limited) ? hosts : List.of(limited), bytesPerSecond));
    }
  }

  private static String queuesTo(List<NetworkHost> targets, long bytesPerSecond) {
    StringBuilder commands = new StringBuilder("tc qdisc add dev eth0 root handle 1: htb\n");
    for (int i = 1; i <= targets.size(); i++) {
      commands.append(queue(i, bytesPerSecond));
      commands.append(
          "tc filter add dev eth0 parent 1: protocol ip u32 match ip dst %s flowid 1:%d\n"
              .formatted(targets.get(i - 1).address(), i));
    }
    return commands.toString();
  }

  /** Makes all that a host sends, also to clients, share one limited link. */
  public void limitEachHost(long bytesPerSecond) {
    replaceQueues(
        "tc qdisc add dev eth0 root handle 1: htb default 1\n" + queue(1, bytesPerSecond));
  }

  /** Leaves only the delay. */
  public void removeLimits() {
    replaceQueues("");
  }

  private static String queue(int number, long bytesPerSecond) {
    long queueBytes = Math.max(3L * BURST_BYTES, bytesPerSecond * QUEUE_MILLIS / 1_000);
    return """
    tc class add dev eth0 parent 1: classid 1:%1$d htb rate %2$dbps burst %3$d cburst %3$d
    tc qdisc add dev eth0 parent 1:%1$d bfifo limit %4$d
    """
        .formatted(number, bytesPerSecond, BURST_BYTES, queueBytes);
  }

  private void replaceQueues(String commands) {
    hosts.forEach(host -> replaceQueues(host, commands));
  }

  private static void replaceQueues(NetworkHost host, String commands) {
    // Deleting fails if there is no queue, so one is put there first.
    String clear = "tc qdisc replace dev eth0 root handle 2: pfifo; tc qdisc del dev eth0 root\n";
    host.run("set -e\n" + clear + commands);
  }
}
