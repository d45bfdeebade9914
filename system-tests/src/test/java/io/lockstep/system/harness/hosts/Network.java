package io.lockstep.system.harness.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A network of hosts on this machine. Each host is a network namespace, connected to one Ethernet
 * switch (a bridge in a namespace of its own), which can drop what one host sends to another. The
 * test is connected too, at {@link #testAddress()}. Nothing else can be reached from the hosts.
 *
 * <p>Needs root and the Debian packages iproute2 and nftables, and vde2 for {@link #delay}.
 */
public final class Network implements AutoCloseable {
  private static final String PREFIX = "lshosts";
  private static final String SWITCH = "switch";
  private static final String NEAR = "near";
  private static final String FAR = "far";
  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final Path CONFIGURATION = Path.of("/etc/netns");
  private static final int FIRST_ADDRESS = 11;
  private static final AtomicInteger NETWORKS = new AtomicInteger();

  private final String name =
      PREFIX + ProcessHandle.current().pid() + "-" + NETWORKS.incrementAndGet();
  private final String subnet;
  private final List<NetworkHost> hosts = new CopyOnWriteArrayList<>();
  private List<NetworkHost> distantHosts = List.of();

  /** The process that delays packets between the distant hosts and the others. */
  private @Nullable Process line;

  private Network(String subnet) {
    this.subnet = subnet;
  }

  /** Creates a network without hosts. Where that is impossible, the test is skipped. */
  public static Network create() {
    require("ip", "iproute2");
    require("nft", "nftables");
    if (!"root".equals(System.getProperty("user.name"))) {
      skip("needs root");
    }
    removeLeftovers();
    Network network = new Network(freeSubnet());
    try {
      Commands.run("ip", "netns", "add", network.namespace(SWITCH));
    } catch (IllegalStateException refused) {
      skip("network namespaces cannot be created here: " + refused.getMessage());
    }
    try {
      network.createSwitch();
    } catch (RuntimeException | Error failed) {
      network.close();
      throw failed;
    }
    return network;
  }

  private void createSwitch() {
    // The kernel names an interface with at most 15 characters.
    String test = "lst" + name.substring(PREFIX.length());
    onSwitch(
        "link add name " + NEAR + " type bridge",
        "link set " + NEAR + " up",
        "link add name " + FAR + " type bridge",
        "link set " + FAR + " up",
        "tuntap add mode tap name line0",
        "tuntap add mode tap name line1",
        "link set line0 master " + NEAR + " up",
        "link set line1 master " + FAR + " up");
    Commands.run(
        "ip",
        "link",
        "add",
        "name",
        test,
        "type",
        "veth",
        "peer",
        "name",
        "test",
        "netns",
        namespace(SWITCH));
    onSwitch("link set test master " + NEAR + " up");
    Commands.run("ip", "addr", "add", testAddress() + "/24", "dev", test);
    Commands.run("ip", "link", "set", test, "up");
    filter(
        "add table bridge cuts",
        "add set bridge cuts pairs { type ether_addr . ether_addr; }",
        "add chain bridge cuts forward { type filter hook forward priority 0; }",
        "add rule bridge cuts forward ether saddr . ether daddr @pairs drop",
        "add chain bridge cuts loss",
        "add rule bridge cuts forward iifname != test oifname != test jump loss");
  }

  /** The address at which hosts reach the test, and from which the test reaches them. */
  public String testAddress() {
    return subnet + ".1";
  }

  /** Adds a host. Its name has at most 15 characters. */
  public NetworkHost add(String hostName) {
    int number = FIRST_ADDRESS + hosts.size();
    NetworkHost host =
        new NetworkHost(
            this, hostName, number, subnet + "." + number, subnet + "." + (100 + number));
    String namespace = host.namespace();
    Commands.run("ip", "netns", "add", namespace);
    hosts.add(host);
    writeNames();
    onSwitch(
        "link add name " + hostName + " type veth peer name eth0 netns " + namespace,
        "link set " + hostName + " master " + NEAR + " up");
    batch(
        namespace,
        "link set lo up",
        "link set eth0 address " + host.hardwareAddress(),
        "addr add " + host.address() + "/24 dev eth0",
        "link set eth0 up");
    return host;
  }

  void changeAddress(NetworkHost host, String newAddress) {
    batch(host.namespace(), "addr flush dev eth0", "addr add " + newAddress + "/24 dev eth0");
  }

  /** Writes each host's {@code /etc/hosts}, in place, because running processes have it mounted. */
  void writeNames() {
    String names =
        hosts.stream()
            .map(host -> host.address() + " " + host.name() + ".example " + host.name() + "\n")
            .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
    try {
      for (NetworkHost host : hosts) {
        Path directory = CONFIGURATION.resolve(host.namespace());
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("hosts"), names);
        // Without a name server in this file, the C library asks the host itself.
        Files.writeString(directory.resolve("resolv.conf"), "");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Drops everything that {@code from} sends to {@code to}. The other direction still works. */
  public void silence(NetworkHost from, NetworkHost to) {
    filter("add element bridge cuts pairs { " + pair(from, to) + " }");
  }

  /** Drops everything between two hosts. */
  public void cut(NetworkHost one, NetworkHost other) {
    filter("add element bridge cuts pairs { " + pair(one, other) + ", " + pair(other, one) + " }");
  }

  /** Restores both directions between two hosts. */
  public void heal(NetworkHost one, NetworkHost other) {
    // Deleting an element that is not there fails, so both are added first.
    cut(one, other);
    filter(
        "delete element bridge cuts pairs { " + pair(one, other) + ", " + pair(other, one) + " }");
  }

  /** Drops {@code percent} of the packets between hosts, until {@link #healAll}. */
  public void lose(int percent) {
    filter("add rule bridge cuts loss numgen random mod 100 < " + percent + " drop");
  }

  /** Ends cuts, losses and delays. */
  public void healAll() {
    filter("flush set bridge cuts pairs", "flush chain bridge cuts loss");
    if (line != null) {
      distantHosts.forEach(host -> onSwitch("link set " + host.name() + " master " + NEAR));
      distantHosts = List.of();
      List<ProcessHandle> filters = line.descendants().toList();
      kill(line.toHandle());
      filters.forEach(Network::kill);
      line = null;
    }
  }

  /** Pulls a host's cable: nobody reaches it, not even the test. */
  public void unplug(NetworkHost host) {
    onSwitch("link set " + host.name() + " down");
  }

  /** Plugs the cable in again. */
  public void plug(NetworkHost host) {
    onSwitch("link set " + host.name() + " up");
  }

  /**
   * Moves hosts to a distant site, until {@link #healAll}: everything between these hosts and the
   * others takes {@code millis} longer in each direction, give or take {@code variation}. Among
   * themselves they are as fast as before.
   */
  public void delay(Collection<NetworkHost> distant, long millis, long variation) {
    require("wirefilter", "vde2");
    if (line != null) {
      throw new IllegalStateException("there is one distant site at a time");
    }
    List<String> command =
        List.of(
            "ip",
            "netns",
            "exec",
            namespace(SWITCH),
            "dpipe",
            "vde_plug",
            "tap://line0",
            "=",
            "wirefilter",
            "-d",
            millis + "+" + variation,
            "=",
            "vde_plug",
            "tap://line1");
    try {
      line =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    distantHosts = List.copyOf(distant);
    distantHosts.forEach(host -> onSwitch("link set " + host.name() + " master " + FAR));
  }

  String namespace(String part) {
    return name + "-" + part;
  }

  private static String pair(NetworkHost from, NetworkHost to) {
    return from.hardwareAddress() + " . " + to.hardwareAddress();
  }

  private void onSwitch(String... commands) {
    batch(namespace(SWITCH), commands);
  }

  private static void batch(String namespace, String... commands) {
    Commands.runWithInput(String.join("\n", commands), "ip", "-n", namespace, "-batch", "-");
  }

  private void filter(String... commands) {
    Commands.runWithInput(
        String.join("\n", commands) + "\n",
        "ip",
        "netns",
        "exec",
        namespace(SWITCH),
        "nft",
        "-f",
        "-");
  }

  /** Kills every process on the hosts and removes the hosts. */
  @Override
  public void close() {
    remove(name + "-");
  }

  /** Removes the namespaces of killed test runs. Each name contains the pid of its creator. */
  private static void removeLeftovers() {
    for (String namespace : namespaces(PREFIX)) {
      String creator = namespace.substring(PREFIX.length()).replaceFirst("-.*", "");
      if (creator.matches("[0-9]{1,9}") && ProcessHandle.of(Long.parseLong(creator)).isEmpty()) {
        remove(namespace);
      }
    }
  }

  private static void remove(String prefix) {
    for (String namespace : namespaces(prefix)) {
      Commands.run("ip", "netns", "pids", namespace)
          .lines()
          .forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(Network::kill));
      Commands.run("ip", "netns", "del", namespace);
      Path directory = CONFIGURATION.resolve(namespace);
      try {
        Files.deleteIfExists(directory.resolve("hosts"));
        Files.deleteIfExists(directory.resolve("resolv.conf"));
        Files.deleteIfExists(directory);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  private static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }

  private static List<String> namespaces(String prefix) {
    if (!Files.isDirectory(NAMESPACES)) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    try (var entries = Files.newDirectoryStream(NAMESPACES, prefix + "*")) {
      entries.forEach(entry -> found.add(entry.getFileName().toString()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return List.copyOf(found);
  }

  /** Returns an unused subnet from the range reserved for benchmarks (RFC 2544). */
  private static String freeSubnet() {
    String used = Commands.run("ip", "-4", "-o", "addr");
    for (int i = 0; i < 256; i++) {
      String subnet = "198.18." + (ProcessHandle.current().pid() + i) % 256;
      if (!used.contains(subnet + ".")) {
        return subnet;
      }
    }
    throw new IllegalStateException("no free subnet in 198.18.0.0/16:\n" + used);
  }

  private static void require(String program, String debianPackage) {
    boolean there =
        List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin").stream()
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    if (!there) {
      skip("needs " + program + " (Debian package " + debianPackage + ")");
    }
  }

  private static void skip(String reason) {
    Assumptions.abort(reason);
  }
}
