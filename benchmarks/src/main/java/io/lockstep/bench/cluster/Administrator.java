package io.lockstep.bench.cluster;

import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.client.RawResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Manages the users of a Lockstep cluster. The methods block the calling thread. */
public final class Administrator {
  private static final String ROLE =
      "{\"permissions\":[{\"on\":\"key\",\"prefix\":\"bench/\",\"may\":[\"read\",\"write\"]}]}";

  private final RunningCluster running;
  private final HttpCalls calls;

  /** Connects to the first node's socket for administrators. */
  public Administrator(RunningCluster running) {
    this.running = running;
    Path socket = running.nodes.data(0).resolve("admin.sock");
    this.calls = running.await(() -> HttpCalls.connect(running.vertx, socket));
  }

  /** Creates users who may use the keys of the benchmarks. Returns their tokens. */
  public List<String> createUsers(int count) {
    send("PUT", "/v1/roles/bench", ROLE);
    return IntStream.range(0, count).mapToObj(i -> createUser("user-" + i)).toList();
  }

  /** Leaves the user of the clients' certificate only the permissions that the Java rows need. */
  public void restrictToJavaRows() {
    send(
        "PUT",
        "/v1/roles/java-rows",
        """
        {"permissions": [
          {"on": "key", "prefix": "bench/", "may": ["read", "write"]},
          {"on": "lock", "prefix": "lock-", "may": ["write"]},
          {"on": "lease", "may": ["write"]}]}
        """);
    send("PUT", "/v1/users/" + LockstepCluster.USER, "{\"roles\":[\"java-rows\"]}");
  }

  public void setMode(String mode) {
    send("POST", "/v1/auth", "{\"mode\":\"" + mode + "\"}");
  }

  private String createUser(String name) {
    send("PUT", "/v1/users/" + name, "{\"roles\":[\"bench\"]}");
    return send("POST", "/v1/users/" + name + ":issue", "{}").json().path("token").asText();
  }

  private RawResponse send(String method, String path, String body) {
    return running.await(() -> calls.send(method, path, body));
  }
}
