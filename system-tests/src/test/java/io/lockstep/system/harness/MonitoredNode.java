package io.lockstep.system.harness;

import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.TlsIdentity;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node in this process that publishes all metrics: it has TLS, and so a certificate. */
public final class MonitoredNode implements AutoCloseable {
  public final int port = Ports.free();

  /** The folder with the PEM files of the node, which a client can use too. */
  public final Path certificate;

  private final NodeProcess node;
  private final Vertx vertx;
  private final HttpClient client;

  public MonitoredNode(Path directory) throws Exception {
    certificate = directory.resolve("tls");
    ProcessCertificates.issue(certificate, "n1", "127.0.0.1");
    TlsIdentity identity = TlsIdentity.load(certificate);
    node = NodeProcess.start(config(directory.resolve("n1")));
    vertx = Vertx.vertx();
    client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setSsl(true)
                .setKeyCertOptions(identity.keyCert())
                .setTrustOptions(identity.trust()));
  }

  /** Returns the body of the response. */
  public String send(HttpMethod method, String path, String body) throws TimeoutException {
    return client
        .request(method, port, "127.0.0.1", path)
        .compose(request -> request.send(body).compose(HttpClientResponse::body))
        .await(60, TimeUnit.SECONDS)
        .toString();
  }

  public Scrape scrape() throws TimeoutException {
    record Page(int status, String body) {}
    Page page =
        client
            .request(HttpMethod.GET, port, "127.0.0.1", "/metrics")
            .compose(
                request ->
                    request
                        .send()
                        .compose(
                            response ->
                                response
                                    .body()
                                    .map(body -> new Page(response.statusCode(), body.toString()))))
            .await(60, TimeUnit.SECONDS);
    return Scrape.of("n1", page.status(), page.body());
  }

  private NodeConfig config(Path data) {
    NodeId id = new NodeId("n1");
    PeerAddress peer = PeerAddress.parse("127.0.0.1:" + Ports.free());
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    cluster.put(id, peer);
    return NodeConfig.small(
        id,
        data,
        Address.parse("127.0.0.1:" + port),
        peer,
        cluster,
        Journal.CHRONICLE,
        null,
        new TlsFolders(certificate, null));
  }

  @Override
  public void close() throws TimeoutException {
    try {
      client.close().await(60, TimeUnit.SECONDS);
    } finally {
      node.stop();
      vertx.close().await(60, TimeUnit.SECONDS);
    }
  }
}
