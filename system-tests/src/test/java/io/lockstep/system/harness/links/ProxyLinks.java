package io.lockstep.system.harness.links;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Nodes on loopback that reach each other only through proxies, one for each direction of each
 * pair. The {@code --cluster} of a founder lists the proxies, and so do the responses to a joining
 * node. A node sends on connections that it opened itself, so one proxy carries all messages in one
 * direction. Older nodes share one proxy to a joining node.
 */
public final class ProxyLinks implements Links {
  private final ConcurrentSkipListMap<Direction, LinkProxy> proxies = new ConcurrentSkipListMap<>();
  private final List<Runnable> closers = new ArrayList<>();

  /** A direction between two nodes. */
  private record Direction(String from, String to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction other) {
      return Comparator.comparing(Direction::from)
          .thenComparing(Direction::to)
          .compare(this, other);
    }
  }

  @Override
  public void connect(List<TestNodeProcess> founders) throws IOException {
    for (TestNodeProcess from : founders) {
      List<String> addresses = new ArrayList<>();
      for (TestNodeProcess to : founders) {
        int port = to == from ? to.peerPort : register(from, to, LinkProxy.to(to.peerPort));
        addresses.add(to.id + "=127.0.0.1:" + port);
      }
      from.cluster(String.join(",", addresses));
      from.argument("--peer-address", "127.0.0.1:" + deadPort());
    }
  }

  /** A port that refuses connections, for addresses that must not bypass the proxies. */
  private int deadPort() throws IOException {
    Socket bound = new Socket();
    bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    closers.add(() -> {
      try {
        bound.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
    return bound.getLocalPort();
  }

  @Override
  public void connect(
      TestNodeProcess joiner, List<TestNodeProcess> present, Supplier<List<TestNodeProcess>> voters)
      throws IOException {
    TreeMap<String, Integer> peerPorts = new TreeMap<>();
    LinkProxy toJoiner = LinkProxy.to(joiner.peerPort);
    peerPorts.put(joiner.id, toJoiner.port());
    for (TestNodeProcess other : present) {
      register(other, joiner, toJoiner);
      peerPorts.put(other.id, register(joiner, other, LinkProxy.to(other.peerPort)));
    }
    JoinProxy joinProxy = JoinProxy.open(voters, peerPorts);
    closers.add(joinProxy::close);
    joiner
        .argument("--join", joinProxy.url())
        .argument("--peer-address", "127.0.0.1:" + toJoiner.port());
  }

  /** Registers the proxy for this direction. Returns its port. */
  private int register(TestNodeProcess from, TestNodeProcess to, LinkProxy proxy) {
    closers.add(proxy::close);
    proxies.put(new Direction(from.id, to.id), proxy);
    return proxy.port();
  }

  public LinkProxy proxy(TestNodeProcess from, TestNodeProcess to) {
    LinkProxy proxy = proxies.get(new Direction(from.id, to.id));
    if (proxy == null) {
      throw new IllegalArgumentException("no proxy from " + from.id + " to " + to.id);
    }
    return proxy;
  }

  @Override
  public void silence(TestNodeProcess from, TestNodeProcess to) {
    proxy(from, to).hold();
  }

  @Override
  public void interrupt(TestNodeProcess one, TestNodeProcess other) {
    proxy(one, other).cut();
    proxy(other, one).cut();
  }

  @Override
  public void restore(TestNodeProcess one, TestNodeProcess other) {
    proxy(one, other).heal();
    proxy(other, one).heal();
  }

  @Override
  public void lose(int percent) {
    for (Way way : Way.values()) {
      each(proxy -> proxy.lose(way, percent));
    }
  }

  @Override
  public void delay(long minMillis, long maxMillis) {
    for (Way way : Way.values()) {
      each(proxy -> proxy.delay(way, minMillis, maxMillis));
    }
  }

  @Override
  public void heal() {
    each(LinkProxy::heal);
  }

  private void each(Consumer<LinkProxy> action) {
    proxies.values().forEach(action);
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
