package io.lockstep.system.etcd;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs etcdctl 3.5 with fixed endpoints and options. Spaces separate the words of a command. */
record Etcdctl(Path folder, List<URI> endpoints, List<String> options) {
  static final Path PROGRAM = Program.ETCD.resolve("etcdctl");

  Etcdctl(Path folder, List<URI> endpoints) {
    this(folder, endpoints, List.of("--dial-timeout=60s", "--command-timeout=60s"));
  }

  static String commaSeparated(List<URI> endpoints) {
    return endpoints.stream().map(URI::toString).collect(joining(","));
  }

  Etcdctl with(String... more) {
    return new Etcdctl(
        folder, endpoints, Stream.concat(options.stream(), Stream.of(more)).toList());
  }

  /** Uses the TLS files of a member or a user. */
  Etcdctl withCertificate(Path files) {
    return with(
        "--cacert=" + files.resolve("ca.crt"),
        "--cert=" + files.resolve("tls.crt"),
        "--key=" + files.resolve("tls.key"));
  }

  Etcdctl at(int node) {
    return new Etcdctl(folder, List.of(endpoints.get(node)), options);
  }

  Program start(String command) throws IOException {
    return start(command, "");
  }

  Program start(String command, String input) throws IOException {
    List<String> arguments = new ArrayList<>(options);
    arguments.add("--endpoints=" + commaSeparated(endpoints));
    arguments.addAll(List.of(command.split(" ", -1)));
    return new Program(folder, PROGRAM, arguments, input);
  }

  /** Runs a command that must succeed, and returns its output without the last line break. */
  String run(String command) throws IOException, InterruptedException {
    try (Program program = start(command)) {
      return program.ok().stripTrailing();
    }
  }

  JsonNode json(String command) throws IOException, InterruptedException {
    return new ObjectMapper().readTree(run(command + " --write-out=json"));
  }

  JsonNode status(int node) throws IOException, InterruptedException {
    return at(node).json("endpoint status").path(0).path("Status");
  }

  private boolean leads(int node) throws IOException, InterruptedException {
    JsonNode status = status(node);
    return status.path("leader").equals(status.path("header").path("member_id"));
  }

  /** Waits until one of the nodes leads, and returns its number. All nodes must run. */
  int leader() {
    int[] node = {0};
    Program.until("a leader", () -> leads(++node[0] % endpoints.size()));
    return node[0] % endpoints.size();
  }

  /** Kills the leader of three nodes, and waits until another one leads. */
  void killLeader(Cluster cluster) throws InterruptedException {
    int killed = leader();
    cluster.kill(killed);
    Program.until("a new leader", () -> leads((killed + 1) % 3) || leads((killed + 2) % 3));
  }
}
