package io.lockstep.client.internal;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One address of an endpoint. The address is null while the client knows none. */
record Route(Endpoint endpoint, @Nullable InetAddress address) {
  /** Returns this route if the endpoint still has its address, or else the endpoint's first one. */
  Route updated() {
    List<InetAddress> known = endpoint.knownAddresses();
    return known.isEmpty() || (address != null && known.contains(address))
        ? this
        : new Route(endpoint, known.get(0));
  }

  /** Names the address only if the URL leaves it open. */
  @Override
  public String toString() {
    return address == null || endpoint.knownAddresses().size() < 2
        ? endpoint.url
        : endpoint.url + " at " + address.getHostAddress();
  }
}
