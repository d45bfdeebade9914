package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs one random program, and then checks it. */
final class ProgramRun implements AutoCloseable {
  /** Half of the usual limit on open files. */
  private static final int CONNECTIONS_MAX = 512;

  private final String name;
  private final RandomProgram program;
  private final Cluster cluster;
  private final ServerRecord server;
  private final DriverProcess driver;
  private final List<ProgramClient> clients = new ArrayList<>();
  private final Violations violations = new Violations();
  private String takenLease = "";

  ProgramRun(String name, RandomProgram program, Cluster cluster, DriverProcess driver) {
    this.name = name;
    this.program = program;
    this.cluster = cluster;
    this.server = new ServerRecord(cluster);
    this.driver = driver;
  }

  /** Returns the violations with the program and the evidence, if the client fails. */
  Optional<String> run(Pauses clusterPauses) throws InterruptedException {
    try (Pauses driverPauses = Pauses.start(driver::ping)) {
      prepare();
      List<Concurrently.Job> jobs = new ArrayList<>();
      clients.forEach(client -> jobs.addAll(client.jobs()));
      Concurrently.run(jobs);
      checkNothingStays();
      for (ProgramClient client : clients) {
        int connections = client.driven.proxy.connectionsPeak();
        if (connections > CONNECTIONS_MAX) {
          violations.add(Violations.UNBOUNDED, client.driven.id + " had " + connections);
        }
        for (TaskRun task : client.tasks) {
          new LossCheck(task, clusterPauses, driverPauses).run(violations);
          new ResultCheck(task, server, program.limitsResources()).run(violations);
        }
      }
    } catch (IOException | RuntimeException | AssertionError e) {
      violations.add("the program cannot run", e.toString());
    }
    if (violations.isEmpty()) {
      return Optional.empty();
    }
    StringBuilder report = new StringBuilder().append(violations).append(program);
    clients.forEach(client -> report.append(client.history()));
    return Optional.of(report.toString());
  }

  int blocks() {
    return clients.stream()
        .flatMap(client -> client.tasks.stream())
        .mapToInt(task -> task.events("entered").size())
        .sum();
  }

  int batches() {
    return clients.stream().mapToInt(client -> client.driven.proxy.batches()).sum();
  }

  @Override
  public void close() throws IOException {
    clients.forEach(ProgramClient::close);
    try {
      server.send("DELETE", "/v1/leases/" + takenLease, "");
      for (ProgramClient client : clients) {
        for (JsonNode lease : server.leases(Set.of(client.longTtlMs()))) {
          server.send("DELETE", "/v1/leases/" + lease.required("id").asText(), "");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void prepare() throws IOException, InterruptedException {
    String kind = program.takenKind();
    String target = "/v1/" + ServerRecord.collection(kind) + "/" + name + ".taken";
    String verb = kind.equals("election") ? ":campaign" : ":acquire";
    server.send(
        "POST",
        target + verb,
        kind.equals("semaphore") ? "{\"ttl\":\"1h\",\"limit\":1}" : "{\"ttl\":\"1h\"}");
    takenLease = server.holders(kind, name + ".taken").getFirst();
    for (RandomProgram.Part part : program.parts()) {
      Connector connector = new Connector(cluster, part.options());
      DrivenClient driven =
          new DrivenClient(name + "/" + clients.size(), driver, connector.startProxy());
      clients.add(new ProgramClient(name, clients.size(), part, driven, server, violations));
      connector.connect(driven);
      if (part.options().path("fill_pool").asBoolean()) {
        driven.fillPool();
      }
    }
  }

  /**
   * Each grant and each waiter needs a lease. A closed client may leave leases behind, but the
   * short ones must then expire.
   */
  private void checkNothingStays() throws IOException, InterruptedException {
    Set<Long> ttlsMs = new HashSet<>();
    for (ProgramClient client : clients) {
      client.driven.proxy.awaitExchanges();
      ttlsMs.add(client.shortTtlMs());
      if (!client.wasClosed()) {
        ttlsMs.add(client.longTtlMs());
      }
    }
    long end = BootClock.millis() + Await.BOUND.toMillis();
    List<JsonNode> leases = server.leases(ttlsMs);
    while (!leases.isEmpty() && BootClock.millis() < end) {
      Thread.sleep(250);
      leases = server.leases(ttlsMs);
    }
    for (JsonNode lease : leases) {
      JsonNode state = server.get("/v1/leases/" + lease.required("id").asText() + "?attached");
      violations.add(
          Violations.LEFT_BEHIND, "a minute after the last call, the server has " + state);
    }
  }
}
