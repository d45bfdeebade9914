package io.lockstep.system.harness.links;

import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.hosts.Network;
import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Nodes in separate network namespaces, with TLS. They find each other by host names. A link
 * between two hosts carries both directions, so a node that loses packets in one direction soon
 * gets no acknowledgements in the other.
 */
public final class HostLinks implements Links {
  private final Network network;
  private final Path directory;
  private final TreeMap<String, NetworkHost> hosts = new TreeMap<>();
  private final List<String> proxyAddresses = new ArrayList<>();

  private HostLinks(Network network, Path directory) {
    this.network = network;
    this.directory = directory;
  }

  /** Creates the network, and writes the certificates to a directory. */
  public static HostLinks create(Path directory) {
    return new HostLinks(Network.create(), directory);
  }

  /** Call before nodes are connected. Adds a host whose address is in each node's certificate. */
  public NetworkHost addProxyHost(String name) {
    NetworkHost host = network.add(name);
    proxyAddresses.add(host.address());
    return host;
  }

  public NetworkHost addClientHost(String name) {
    return network.add(name);
  }

  public NetworkHost host(TestNodeProcess node) {
    return hosts.get(node.id);
  }

  /** Disconnects the host of a node completely. */
  public void unplug(TestNodeProcess node) {
    network.unplug(host(node));
  }

  public void unplug(NetworkHost host) {
    network.unplug(host);
  }

  public void plug(TestNodeProcess node) {
    network.plug(host(node));
  }

  @Override
  public void connect(List<TestNodeProcess> founders) throws IOException {
    String addresses =
        founders.stream()
            .map(node -> node.id + "=" + node.id + ".example:" + node.peerPort)
            .collect(Collectors.joining(","));
    for (TestNodeProcess node : founders) {
      place(node);
      node.cluster(addresses);
    }
  }

  @Override
  public void connect(
      TestNodeProcess joiner, List<TestNodeProcess> present, Supplier<List<TestNodeProcess>> voters)
      throws IOException {
    place(joiner);
    TestNodeProcess contact =
        voters.get().stream().filter(TestNodeProcess::alive).findFirst().orElseThrow();
    joiner.argument("--join", "https://" + contact.id + ".example:" + contact.clientPort);
  }

  /** Places the node on the host with its name. An earlier node of that name may have used it. */
  private void place(TestNodeProcess node) throws IOException {
    Path tls = directory.resolve("tls").resolve(node.id);
    NetworkHost host = hosts.get(node.id);
    if (host == null) {
      host = network.add(node.id);
      hosts.put(node.id, host);
      List<String> names =
          new ArrayList<>(List.of(node.id + ".example", host.address(), host.otherAddress()));
      names.addAll(proxyAddresses);
      ProcessCertificates.issue(tls, node.id, names.toArray(String[]::new));
    }
    node.on(host, tls).withDefaultAuthMode();
  }

  @Override
  public void silence(TestNodeProcess from, TestNodeProcess to) {
    network.silence(host(from), host(to));
  }

  @Override
  public void interrupt(TestNodeProcess one, TestNodeProcess other) {
    network.cut(host(one), host(other));
  }

  @Override
  public void restore(TestNodeProcess one, TestNodeProcess other) {
    network.heal(host(one), host(other));
  }

  @Override
  public void lose(int percent) {
    network.lose(percent);
  }

  /** Delays packets between two sites, each with half of the hosts. */
  @Override
  public void delay(long minMillis, long maxMillis) {
    long middle = (minMillis + maxMillis) / 2;
    List<NetworkHost> distant =
        hosts.values().stream().limit(Math.max(1, hosts.size() / 2)).toList();
    network.delay(distant, middle, maxMillis - middle);
  }

  @Override
  public void heal() {
    network.healAll();
  }

  @Override
  public void close() {
    network.close();
  }
}
