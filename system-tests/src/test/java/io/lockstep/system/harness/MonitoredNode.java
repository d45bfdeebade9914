package io.lockstep.system.harness;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.lockstep.zookeeper.wire.OpCode;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node in this process that publishes all metrics: it has TLS and ZooKeeper's port. */
public final class MonitoredNode implements AutoCloseable {
  public final int port = Ports.free();

  /** The folder with the PEM files of the node, which a client can use too. */
  public final Path certificate;

  private final int zookeeperPort = Ports.free();
  private final NetClient zookeeper;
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
    zookeeper =
        vertx.createNetClient(
            new NetClientOptions()
                .setSsl(true)
                .setHostnameVerificationAlgorithm("HTTPS")
                .setKeyCertOptions(identity.keyCert())
                .setTrustOptions(identity.trust()));
  }

  /** Opens a session of ZooKeeper's protocol, and watches the root. Does not wait for replies. */
  public void watchTree() throws TimeoutException {
    Buffer handshake = Buffer.buffer().appendInt(44).appendInt(0).appendLong(0).appendInt(40_000);
    handshake.appendLong(0).appendInt(16).appendBytes(new byte[16]);
    Buffer exists = Buffer.buffer().appendInt(14).appendInt(1).appendInt(OpCode.EXISTS.code());
    exists.appendInt(1).appendString("/").appendByte((byte) 1);
    zookeeper
        .connect(zookeeperPort, "127.0.0.1")
        .compose(socket -> socket.write(handshake.appendBuffer(exists)))
        .await(60, TimeUnit.SECONDS);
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
            .compose(request ->
                request
                    .send()
                    .compose(response ->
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
    ZooKeeperPort tree =
        new ZooKeeperPort(
            Address.parse("127.0.0.1:" + zookeeperPort), new SessionTimeouts(4_000, 40_000));
    return new NodeConfig(
        id,
        data,
        Address.parse("127.0.0.1:" + port),
        peer,
        cluster,
        Journal.CHRONICLE,
        12,
        50_000,
        NodeConfig.Timing.LAN,
        64 << 20,
        AuthMode.TRUST_LOOPBACK,
        null,
        null,
        new ClientRules(List.of(), 20_000, 2_000, 4_000, 15_000, tree, null, List.of()),
        null,
        null,
        new TlsFolders(certificate, null),
        null,
        null,
        "",
        NodeConfig.STALL_THRESHOLD,
        /* holdsLevel= */ false);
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
