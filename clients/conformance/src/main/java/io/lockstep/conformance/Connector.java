package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** Connects a client with the options of a scenario or program. Its first node is the leader. */
record Connector(Cluster cluster, JsonNode options) {
  private static final AtomicInteger HOSTS = new AtomicInteger();

  FaultProxy startProxy() throws IOException, InterruptedException {
    List<URI> nodes = new ArrayList<>(cluster.endpoints());
    Collections.rotate(nodes, nodes.size() == 1 ? 0 : -cluster.leader());
    return FaultProxy.start(nodes.subList(0, options.path("endpoints").asInt(nodes.size())));
  }

  void connect(DrivenClient client) throws IOException {
    ObjectNode connect = DrivenClient.command("connect");
    connect.put("timeout_ms", options.path("timeout_ms").asLong(120_000));
    Certificates certificates = cluster.certificates().orElse(null);
    if (certificates == null) {
      addProxy(connect, client.proxy);
    } else {
      cluster.endpoints().forEach(url -> connect.withArrayProperty("endpoints").add("" + url));
      addCredentials(connect, certificates);
    }
    Expectation.check(connect, DriverProcess.await(client.send(connect)));
  }

  private void addProxy(ObjectNode connect, FaultProxy proxy) {
    String host = FaultProxy.HOST;
    if (options.has("addresses")) {
      host = "cluster-" + HOSTS.incrementAndGet() + ".test";
      connect.put("host", host);
    }
    for (JsonNode address : options.path("addresses")) {
      Listener.Mode mode = Listener.Mode.valueOf(address.asText().toUpperCase(Locale.ROOT));
      connect
          .withArrayProperty("addresses")
          .add(mode == Listener.Mode.ACCEPTING ? FaultProxy.HOST : proxy.addDeadAddress(mode));
    }
    for (URI endpoint : proxy.endpoints()) {
      connect.withArrayProperty("endpoints").add("http://" + host + ":" + endpoint.getPort());
    }
  }

  /** A client with a token gets only the authority, so that it cannot fall back on its key. */
  private void addCredentials(ObjectNode connect, Certificates certificates) throws IOException {
    Path folder = certificates.user();
    if (options.path("token").asBoolean()) {
      folder = Files.createTempDirectory(certificates.folder(), "authority");
      Files.copy(certificates.user().resolve("ca.crt"), folder.resolve("ca.crt"));
      connect.put("token_file", certificates.tokenFile().toString());
    }
    connect.put("certificates", folder.toString());
  }
}
