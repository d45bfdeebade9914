package io.lockstep.ops.rehearsal;

import io.lockstep.ops.config.TlsFolders;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.MemberSslContext;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Starts a single node, sends it common requests, and stops it. Then repeats this with TLS, and
 * restarts a node from a snapshot. The launcher records the loaded classes in the class cache, so
 * that later starts are fast.
 *
 * <p>With {@code --load}, three nodes then serve many clients. The cache records the profiles of
 * their hot methods (JEP 515), so that a node can compile them as soon as it starts.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Starts nodes in an empty directory, uses them, and stops them.")
public final class RehearseCommand implements Callable<Integer> {
  private static final int ROUNDS = 20;
  private static final long ETCD_LEASE = 1;

  /**
   * Fewer rounds with TLS, because each request opens a connection, and TLS handshakes are slow.
   */
  private static final int ROUNDS_WITH_TLS = 3;

  /** Makes the code for new connections hot, because a whole fleet connects after a restart. */
  private static final int ROUNDS_FOR_TLS_PROFILES = 50;

  private record Request(String method, String target, String body) {}

  private static final List<Request> REQUESTS =
      List.of(
          new Request("PUT", "/v1/kv/rehearsal/a", "blue"),
          new Request("GET", "/v1/kv/rehearsal/a", ""),
          new Request("GET", "/v1/kv/rehearsal/a?raw", ""),
          new Request("GET", "/v1/kv/rehearsal/?prefix", ""),
          new Request("PUT", "/v1/kv/rehearsal/a?if_revision=1", "red"),
          new Request("POST", "/v1/leases", "{\"ttl\":\"15s\"}"),
          new Request("POST", "/v1/locks/rehearsal:acquire", "{\"ttl\":\"15s\",\"owner\":\"me\"}"),
          new Request("GET", "/v1/locks/rehearsal", ""),
          new Request(
              "POST", "/v1/batch", "{\"calls\":[{\"method\":\"GET\",\"path\":\"/v1/kv/b\"}]}"),
          new Request("DELETE", "/v1/kv/rehearsal/a", ""),
          new Request("GET", "/v1/cluster", ""),
          new Request("GET", "/readyz?verbose", ""),
          new Request("GET", "/metrics", ""),
          new Request("GET", "/no/such/route", ""));

  @Option(names = "--data", required = true)
  private String data = "";

  /**
   * Creating the certificate needs a separate run of the program, because it uses Bouncy Castle,
   * which is not on the class path of a node.
   */
  @Option(
      names = "--certificate",
      description = "Creates the certificate for the node with TLS, and starts nothing.")
  private boolean certificate;

  @Option(names = "--load", description = "The seconds of load on three nodes.")
  private int loadSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException, TlsFilesException {
    Path folder = Path.of(data).toAbsolutePath().normalize();
    Path tls = folder.resolve("tls");
    if (certificate) {
      CertificateAuthority.create(folder.resolve("ca"), "rehearsal")
          .node(RehearsalCluster.id(0).text(), "localhost")
          .writeTo(tls);
      return 0;
    }
    rehearse(folder.resolve("plain"), null, SocketFactory.getDefault(), ROUNDS);
    if (Files.isDirectory(tls)) {
      SocketFactory sockets = MemberSslContext.of(TlsIdentity.load(tls), null).getSocketFactory();
      int rounds = loadSeconds > 0 ? ROUNDS_FOR_TLS_PROFILES : ROUNDS_WITH_TLS;
      rehearse(folder.resolve("secure"), new TlsFolders(tls, null), sockets, rounds);
    }
    RehearsalRestart restart = loadSeconds > 0 ? RehearsalRestart.LARGE : RehearsalRestart.SMALL;
    restart.run(folder.resolve("restart"));
    if (loadSeconds > 0) {
      try (RehearsalCluster cluster = RehearsalCluster.start(folder.resolve("load"), 3, null)) {
        RehearsalLoad.run(cluster.ports(), Duration.ofSeconds(loadSeconds));
      }
    }
    return 0;
  }

  private static void rehearse(
      Path directory, @Nullable TlsFolders tls, SocketFactory sockets, int rounds)
      throws IOException, InterruptedException {
    try (RehearsalCluster node = RehearsalCluster.start(directory, 1, tls)) {
      for (int i = 0; i < rounds; i++) {
        for (Request request : REQUESTS) {
          try (RehearsalClient client = new RehearsalClient(sockets, node.ports().getFirst())) {
            client.sendLast(request.method(), request.target(), request.body());
          }
        }
        callEtcdApi(sockets, node.ports().getFirst());
      }
    }
  }

  private static void callEtcdApi(SocketFactory sockets, int port) throws IOException {
    try (RehearsalGrpcClient grpc = new RehearsalGrpcClient(sockets, port);
        RehearsalClient gateway = new RehearsalClient(sockets, port)) {
      RehearsalGrpcCalls.begin(grpc, ETCD_LEASE, "rehearsal/grpc");
      RehearsalGrpcCalls.use(grpc, ETCD_LEASE, "rehearsal/grpc");
      RehearsalGrpcCalls.lock(grpc, ETCD_LEASE, "rehearsal-lock");
      RehearsalGatewayCalls.use(gateway, "rehearsal/gateway");
      RehearsalGatewayCalls.lock(gateway, ETCD_LEASE, "rehearsal-lock");
    }
  }
}
