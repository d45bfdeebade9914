package io.lockstep.cli.etcd;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import java.util.regex.Pattern;

/** Tells whether clients from the network can read a cluster without a permission of their own. */
final class NetworkAccess {
  /** A URL or an address. Another host name may have a different meaning on a member's machine. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(https?://)?(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

  private NetworkAccess() {}

  static boolean isOpen(HttpApi api) {
    Json auth = api.call(ApiRequest.get("/v1/auth")).json();
    if (auth.has("open_to_network")) {
      return auth.flag("open_to_network");
    }
    // A node of the last release does not say, so its mode and the members' addresses decide.
    return !auth.text("mode").equals("enforce")
        && facesNetwork(api.call(ApiRequest.get("/v1/cluster")).json());
  }

  /** A member that listens on all addresses may have no client URL. */
  static boolean facesNetwork(Json cluster) {
    return !cluster.list("members").stream().allMatch(NetworkAccess::usesOnlyLoopback);
  }

  private static boolean usesOnlyLoopback(Json member) {
    return isLoopback(member.text("client", ""))
        && (!member.has("plain_ports")
            || member.list("plain_ports").stream()
                .allMatch(port -> isLoopback(port.text("address"))));
  }

  private static boolean isLoopback(String address) {
    return LOOPBACK.matcher(address).matches();
  }
}
