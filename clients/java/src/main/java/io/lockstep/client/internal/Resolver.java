package io.lockstep.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/** Looks up the addresses of a host name. A look-up may block for any time. */
@FunctionalInterface
public interface Resolver {
  /** Returns the addresses, the preferred one first. */
  List<InetAddress> resolve(String host) throws IOException;

  /** Returns the resolver of the JVM. */
  static Resolver system() {
    return host -> List.of(InetAddress.getAllByName(host));
  }
}
