package io.lockstep.system.production;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.etcd.jetcd.Client;
import io.grpc.netty.GrpcSslContexts;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.Certificates;
import io.lockstep.system.harness.ProcessCertificates;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.slf4j.LoggerFactory;

/** A user who may use only the names below {@code app}, and its clients for each protocol. */
final class Application {
  static final String USER = "app";
  static final String ROLE =
      """
      {"permissions": [
        {"on": "key", "prefix": "app/", "may": ["read", "write"]},
        {"on": "lock", "prefix": "app/", "may": ["read", "write"]},
        {"on": "tree", "prefix": "/app/", "may": ["read", "write"]},
        {"on": "lease", "may": ["read", "write"]}]}
      """;

  static {
    // Dozens of clients would log each attempt to connect, and hide the reports.
    for (String name : List.of("org.apache.zookeeper", "io.etcd")) {
      ((Logger) LoggerFactory.getLogger(name)).setLevel(Level.OFF);
    }
  }

  private final Path certificates;
  private final SSLContext context;

  /** Writes the user's certificate to this folder. */
  Application(Path certificates) throws IOException {
    this.certificates = certificates;
    ProcessCertificates.issueToUser(certificates, USER);
    Files.writeString(
        file("keystore.pem"),
        Files.readString(file("tls.key")) + Files.readString(file("tls.crt")));
    context = Certificates.presenting(certificates);
  }

  SSLContext context() {
    return context;
  }

  HttpStore http(Endpoint endpoint, Duration deadline) {
    HttpClientOptions options =
        new HttpClientOptions()
            .setDefaultHost(endpoint.host())
            .setDefaultPort(endpoint.clientPort())
            .setSsl(true)
            .setSslEngineOptions(new OpenSSLEngineOptions())
            .setTrustOptions(new PemTrustOptions().addCertPath(file("ca.crt").toString()))
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertPath(file("tls.crt").toString())
                    .setKeyPath(file("tls.key").toString()));
    return new HttpStore(options, deadline);
  }

  Lockstep lockstep(Endpoint endpoint) {
    return Lockstep.builder()
        .environment(Map.of())
        .endpoints(endpoint.uri("").toString())
        .sslContext(context)
        .withoutLogging()
        .build();
  }

  /** Returns a client that does not repeat a failed call. It does reopen its stream of renewals. */
  Client jetcd(Endpoint endpoint) throws IOException {
    return Client.builder()
        .endpoints(endpoint.uri(""))
        .authority(endpoint.host())
        .retryMaxAttempts(0)
        .sslContext(
            GrpcSslContexts.forClient()
                .trustManager(file("ca.crt").toFile())
                .keyManager(file("tls.crt").toFile(), file("tls.key").toFile())
                .build())
        .build();
  }

  /** Opens a session with the longest timeout that nodes allow by default. */
  ZooKeeper zookeeper(Endpoint endpoint) throws Exception {
    return zookeeper(endpoint, Duration.ofSeconds(40), _ -> {});
  }

  /** Opens a session, and waits until it is connected. */
  ZooKeeper zookeeper(Endpoint endpoint, Duration timeout, Watcher watcher) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
    config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
    config.setProperty("zookeeper.ssl.sslProvider", "OPENSSL");
    config.setProperty("zookeeper.ssl.keyStore.location", file("keystore.pem").toString());
    config.setProperty("zookeeper.ssl.trustStore.location", file("ca.crt").toString());
    config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    // The client would ask a name server about an address without a name.
    InetAddress named =
        InetAddress.getByAddress(
            endpoint.host(), InetAddress.ofLiteral(endpoint.host()).getAddress());
    StaticHostProvider hosts =
        new StaticHostProvider(
            List.of(new InetSocketAddress(named, endpoint.zookeeperPort())),
            _ -> new InetAddress[] {named});
    CountDownLatch changed = new CountDownLatch(1);
    Watcher both =
        event -> {
          watcher.process(event);
          changed.countDown();
        };
    String address = endpoint.host() + ":" + endpoint.zookeeperPort();
    ZooKeeper client = new ZooKeeper(address, (int) timeout.toMillis(), both, false, hosts, config);
    if (!changed.await(TestBed.BOUND.toSeconds(), TimeUnit.SECONDS) || client.getSessionId() == 0) {
      client.close();
      throw new AssertionError("a new ZooKeeper client gets no session");
    }
    return client;
  }

  private Path file(String name) {
    return certificates.resolve(name);
  }
}
