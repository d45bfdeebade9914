package io.lockstep.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The URL of a node or a balancer, with the last good addresses of its host or of its proxy. */
final class Endpoint {
  private static final Duration ADDRESS_AGE_MAX = Duration.ofSeconds(30);
  private static final long REFRESH_WAIT_MAX = Duration.ofMillis(200).toNanos();

  /** Begins the URL of a Unix socket. The rest is its path, without escapes. */
  static final String UNIX = "unix:";

  final String url;
  final String host;
  final int port;
  final boolean tls;

  /** The host and port as the URL has them. */
  final String authority;

  /** The HTTP proxy that the JVM has for this URL. */
  final @Nullable InetSocketAddress proxy;

  /** The Unix socket that takes the place of host and port. */
  final @Nullable Path socket;

  private final String firstHop;
  private final boolean needsLookUp;
  private final Resolver resolver;
  private final CachedValue<List<InetAddress>> addresses;

  Endpoint(String url, Resolver resolver, Log log, Workers threads) {
    this.socket = url.startsWith(UNIX) ? Path.of(url.substring(UNIX.length())) : null;
    URI uri = URI.create(socket == null ? url : "http://127.0.0.1");
    this.url = url;
    this.host = uri.getHost().replace("[", "").replace("]", "");
    this.tls = uri.getScheme().equals("https");
    int defaultPort = tls ? 443 : 80;
    this.port = uri.getPort() < 0 ? defaultPort : uri.getPort();
    this.authority = uri.getRawAuthority();
    this.proxy = socket == null ? proxyFor(uri) : null;
    this.firstHop = proxy == null ? host : proxy.getHostString();
    this.resolver = resolver;
    String keeping =
        "The client keeps the last addresses of " + firstHop + ". The look-up failed: ";
    List<InetAddress> literal = literal(firstHop);
    this.needsLookUp = literal == null;
    this.addresses = new CachedValue<>(literal, this::lookUp, e -> log.warn(keeping + e), threads);
  }

  /** Returns the addresses that the client knows, without a look-up. */
  List<InetAddress> knownAddresses() {
    List<InetAddress> known = addresses.peek();
    return known == null ? List.of() : known;
  }

  /** Looks up the addresses if they are missing or old. It keeps old ones if that fails. */
  void resolve(LongSupplier timeLeft) throws UnknownHostException, InterruptedException {
    if (needsLookUp && addresses.peek() != null && addresses.refreshIfOlder(ADDRESS_AGE_MAX)) {
      // An old address may belong to another host by now, but a slow DNS must not fail the call.
      long end = System.nanoTime() + Math.min(REFRESH_WAIT_MAX, timeLeft.getAsLong() / 4);
      addresses.awaitLoad(() -> end - System.nanoTime());
    }
    if (addresses.get(timeLeft) == null) {
      Throwable cause = addresses.failure();
      UnknownHostException failure =
          new UnknownHostException(cause == null ? "the look-up timed out" : "unknown host");
      failure.initCause(cause);
      throw failure;
    }
  }

  /** Starts a look-up in the background, unless the last one is younger than this. */
  void refreshIfOlder(Duration age) {
    if (needsLookUp) {
      addresses.refreshIfOlder(age);
    }
  }

  /** Keeps the order of known addresses, so that a rotating DNS cannot make failover skip one. */
  private List<InetAddress> lookUp(@Nullable List<InetAddress> previous) throws IOException {
    List<InetAddress> found = resolver.resolve(firstHop);
    if (found.isEmpty()) {
      throw new UnknownHostException(firstHop);
    }
    Set<InetAddress> ordered = new LinkedHashSet<>(previous == null ? List.of() : previous);
    ordered.retainAll(found);
    ordered.addAll(found);
    return List.copyOf(ordered);
  }

  private static @Nullable List<InetAddress> literal(String host) {
    if (!host.contains(":") && !host.matches("\\d+(\\.\\d+){3}")) {
      return null;
    }
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return null; // The look-up reports the failure.
    }
  }

  private static @Nullable InetSocketAddress proxyFor(URI uri) {
    ProxySelector selector = ProxySelector.getDefault();
    List<Proxy> proxies = selector == null ? List.of() : selector.select(uri);
    return !proxies.isEmpty() && proxies.get(0).type() == Proxy.Type.HTTP
        ? (InetSocketAddress) proxies.get(0).address()
        : null;
  }
}
