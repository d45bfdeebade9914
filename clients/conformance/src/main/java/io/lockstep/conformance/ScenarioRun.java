package io.lockstep.conformance;

import static io.lockstep.conformance.DriverProcess.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Runs the steps of one scenario, and then the checks that apply to every scenario. */
final class ScenarioRun implements AutoCloseable {
  private final Scenario scenario;
  private final Cluster cluster;
  private final DriverProcess sharedDriver;
  private final List<String> driverCommand;
  private final Map<String, DrivenClient> clients = new TreeMap<>();
  private final Map<String, CompletableFuture<JsonNode>> started = new HashMap<>();

  ScenarioRun(
      Scenario scenario, Cluster cluster, DriverProcess sharedDriver, List<String> driverCommand) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.sharedDriver = sharedDriver;
    this.driverCommand = driverCommand;
  }

  /** Returns the report of the failure, if the client fails. */
  Optional<String> run(Parts parts) throws InterruptedException {
    String place = "";
    try {
      int number = 0;
      for (ObjectNode step : scenario.content().steps) {
        number++;
        if (parts.includes(step)) {
          for (ObjectNode copy : Scenario.copies(step)) {
            place = "step " + number + " " + copy;
            perform(copy);
          }
        }
      }
      place = "after the last step";
      Hold.checkNoOverlap(clients.values().stream().flatMap(c -> c.holds().stream()).toList());
      clients.values().forEach(DrivenClient::checkDeadlines);
      ShardHold.checkOrder(shards().holds());
      return Optional.empty();
    } catch (IOException | RuntimeException | AssertionError e) {
      StringBuilder report = new StringBuilder(place + ": " + e.getMessage());
      report.append("\n  required: ").append(scenario.content().requires);
      clients.values().forEach(client -> report.append(client.history()));
      return Optional.of(report.toString());
    }
  }

  @Override
  public void close() {
    for (DrivenClient client : clients.values()) {
      if (client.driver.equals(sharedDriver)) {
        client.proxy.heal();
        await(client.send(JsonNodeFactory.instance.objectNode().put("do", "close")));
      } else {
        client.driver.close();
      }
      client.proxy.close();
    }
  }

  private void perform(ObjectNode step) throws IOException, InterruptedException {
    switch (step.required("do").asText()) {
      case "http" -> new HttpStep(cluster, step).run();
      case "kill_leader" -> cluster.kill(cluster.leader());
      case "restart_cluster" -> cluster.restart();
      case "recreate_cluster" -> cluster.recreate();
      case "issue_token" -> new CredentialSteps(cluster, step).issueToken();
      case "replace_certificate" -> new CredentialSteps(cluster, step).replaceCertificate();
      case "await_free" -> awaitFree(step);
      case "await_balance" -> shards().awaitBalance();
      case "await_work" -> shards().awaitWork(step);
      case "revoke_workers" -> shards().revokeWorkers();
      case "sleep" -> Thread.sleep(step.required("ms").asLong());
      case "result" -> Expectation.check(step, await(startedCommand(step)));
      default -> perform(step, client(step.path("client").asText("a")));
    }
  }

  private void perform(ObjectNode step, DrivenClient client)
      throws IOException, InterruptedException {
    if (new NetworkSteps(client.proxy, step).perform()) {
      return;
    }
    String handle = step.path("handle").asText("h");
    switch (step.required("do").asText()) {
      case "fill_pool" -> client.fillPool();
      case "write_until_leader" -> new LeaderStep(client, step.required("key").asText()).run();
      case "signal" -> client.driver.signal(step.required("name").asText());
      case "next_event" -> Expectation.check(step, client.nextEvent(handle));
      case "await_event" -> client.awaitEvent(handle, step.required("event").asText());
      case "await_tasks" -> ShardSteps.awaitTasks(client, step);
      case "await_renewal" -> client.awaitRenewal(handle);
      case "await_deadline" -> client.awaitDeadline(handle);
      default -> {
        ObjectNode command = step.deepCopy().put("handle", handle).remove(List.of("as", "expect"));
        CompletableFuture<JsonNode> result = client.send(command);
        if (step.has("as")) {
          started.put(step.get("as").asText(), result);
        } else {
          Expectation.check(step, await(result));
        }
      }
    }
  }

  private ShardSteps shards() {
    return new ShardSteps(new ServerRecord(cluster), scenario.name(), clients.values());
  }

  private void awaitFree(JsonNode step) throws IOException, InterruptedException {
    ServerRecord server = new ServerRecord(cluster);
    String kind = step.required("kind").asText();
    String name = step.required("name").asText();
    Await.until("the release of " + name, () -> server.holders(kind, name).isEmpty());
  }

  private CompletableFuture<JsonNode> startedCommand(JsonNode step) {
    return Optional.ofNullable(started.get(step.required("of").asText()))
        .orElseThrow(() -> new IllegalArgumentException("no earlier step has this \"as\""));
  }

  /** Connects a client at its first step. */
  private DrivenClient client(String name) throws IOException, InterruptedException {
    DrivenClient known = clients.get(name);
    if (known != null) {
      return known;
    }
    JsonNode options =
        scenario.content().clients.getOrDefault(name, JsonNodeFactory.instance.objectNode());
    DriverProcess driver =
        options.path("own_process").asBoolean() ? DriverProcess.start(driverCommand) : sharedDriver;
    Connector connector = new Connector(cluster, options);
    DrivenClient client =
        new DrivenClient(scenario.name() + "/" + name, driver, connector.startProxy());
    clients.put(name, client);
    connector.connect(client);
    return client;
  }
}
