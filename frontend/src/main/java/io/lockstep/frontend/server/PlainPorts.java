package io.lockstep.frontend.server;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Principal;
import io.lockstep.raft.NodeId;
import io.lockstep.service.ClientPorts;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberReports;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes the ports of the members that have no TLS. */
public final class PlainPorts {
  private static final Pattern URL = Pattern.compile("https?://(\\[[^]]+]|[^:/]+).*");

  private static final Pattern LOOPBACK = Pattern.compile("(127\\.[0-9.]+|localhost|\\[::1]):\\d+");

  private PlainPorts() {}

  /**
   * The URL of a member's plain port; empty if it has none that other machines can name.
   *
   * @param clientUrl names the host if the plain port listens on all addresses
   */
  public static String urlOf(Coordinator coordinator, NodeId member, String clientUrl) {
    MemberReports.Known known = coordinator.reports().of(member);
    String address = known == null ? "" : known.report().ports().plain();
    if (!address.startsWith("0.0.0.0:") && !address.startsWith("[::]:")) {
      return address.isEmpty() ? "" : "http://" + address;
    }
    Matcher url = URL.matcher(clientUrl);
    return url.matches()
        ? "http://" + url.group(1) + address.substring(address.lastIndexOf(':'))
        : "";
  }

  /** Writes the field {@code plain_ports} of a member, if it has any. */
  public static void write(JsonWriter json, ClientPorts ports, KvView view) {
    if (ports.plain().isEmpty() && ports.zooKeeperPlain().isEmpty()) {
      return;
    }
    json.name("plain_ports").beginArray();
    write(json, "http", ports.plain(), writers(view, ports.plain()));
    String tree = ports.zooKeeperPlain();
    write(json, "zookeeper", tree, ports.requiresSasl() ? "sasl" : writers(view, tree));
    json.endArray();
  }

  /** The principal of a client without credentials at the plain port with this address. */
  public static Principal anonymousAt(String address) {
    return LOOPBACK.matcher(address).matches() ? Principal.LOOPBACK : Principal.ANONYMOUS;
  }

  private static String writers(KvView view, String address) {
    Principal client = anonymousAt(address);
    if (!view.access().isEnforcedFor(client.text())) {
      return "anyone";
    }
    return view.authorization(client.text()).rights().isReadOnly() ? "users" : "anonymous_role";
  }

  private static void write(JsonWriter json, String protocol, String address, String writers) {
    if (!address.isEmpty()) {
      json.begin()
          .field("protocol", protocol)
          .field("address", address)
          .field("writers", writers)
          .end();
    }
  }
}
