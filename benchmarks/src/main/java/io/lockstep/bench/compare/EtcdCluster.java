package io.lockstep.bench.compare;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.bench.MeasurementOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Three nodes of etcd. */
final class EtcdCluster implements Cluster {
  private static final int PORT = 9_600;
  private static final String MEMBERS =
      "n1=http://127.0.0.1:9610,n2=http://127.0.0.1:9611,n3=http://127.0.0.1:9612";

  private final String program;

  EtcdCluster(String program) {
    this.program = program;
  }

  static int clientPort(int node) {
    return PORT + node;
  }

  @Override
  public String product() {
    return "etcd";
  }

  @Override
  public String version() throws IOException {
    return Commands.run(program, "--version").getFirst().replace("etcd Version: ", "");
  }

  @Override
  public List<String> command(int node, Path directory) {
    String client = "http://127.0.0.1:" + clientPort(node);
    String peer = "http://127.0.0.1:" + (PORT + 10 + node);
    return List.of(
        program,
        "--name",
        "n" + (node + 1),
        "--data-dir",
        directory.toString(),
        "--listen-client-urls",
        client,
        "--advertise-client-urls",
        client,
        "--listen-peer-urls",
        peer,
        "--initial-advertise-peer-urls",
        peer,
        "--initial-cluster",
        MEMBERS);
  }

  @Override
  public int leasesPerRequest() {
    return 1;
  }

  @Override
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes) {
    return HttpCalls.connect(vertx, MeasurementOptions.connections(null), clientPort(node))
        .map(calls -> new EtcdClient(calls, valueBytes, System.nanoTime()));
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return HttpCalls.connect(vertx, MeasurementOptions.connections(null), clientPort(node))
        .compose(
            calls ->
                calls
                    .send("POST", "/v3/maintenance/status", "{}")
                    .map(
                        status -> {
                          JsonNode member = status.json().path("header").path("member_id");
                          return member.asText().equals(status.json().path("leader").asText());
                        })
                    .onComplete(ignored -> calls.close()));
  }
}
