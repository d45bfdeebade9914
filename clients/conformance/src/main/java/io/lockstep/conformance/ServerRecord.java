package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Reads the state of the cluster past the proxy. Each read is linearizable. */
record ServerRecord(Cluster cluster) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The leases that hold a grant of this name. The kind is that of the driver's commands. */
  List<String> holders(String kind, String name) throws IOException, InterruptedException {
    return holders(kind, name, "lease");
  }

  /** This field of each holder. */
  List<String> holders(String kind, String name, String field)
      throws IOException, InterruptedException {
    if (kind.equals("once")) {
      JsonNode period = period(name);
      boolean running = period.path("state").asText().equals("running");
      return running ? List.of(period.required(field).asText()) : List.of();
    }
    return get("/v1/" + collection(kind) + "?prefix=" + name)
        .required("items")
        .valueStream()
        .filter(item -> item.path("name").asText().equals(name))
        .flatMap(item -> item.path("holders").valueStream())
        .map(holder -> holder.required(field).asText())
        .toList();
  }

  /** The state of the period that the drivers claim. */
  JsonNode period(String name) throws IOException, InterruptedException {
    return get("/v1/once/" + name + "?period=p");
  }

  long counter(String key) throws IOException, InterruptedException {
    return get("/v1/kv/" + key).path("value").asLong(0);
  }

  /** The leases that have one of these TTLs. */
  List<JsonNode> leases(Set<Long> ttlsMs) throws IOException, InterruptedException {
    return get("/v1/leases?limit=10000")
        .required("leases")
        .valueStream()
        .filter(lease -> ttlsMs.contains(lease.required("ttl_ms").asLong()))
        .toList();
  }

  JsonNode get(String target) throws IOException, InterruptedException {
    return send("GET", target, "");
  }

  /** Returns the body of the answer. It repeats the request while the cluster has no leader. */
  JsonNode send(String method, String target, String body)
      throws IOException, InterruptedException {
    AtomicReference<String> answer = new AtomicReference<>("");
    Await.until(
        "an answer to " + method + " " + target,
        () -> {
          HttpResponse<String> response = cluster.send(0, method, target, body);
          answer.set(response.body());
          return response.statusCode() < 500;
        });
    return JSON.readTree(answer.get());
  }

  static String collection(String kind) {
    return kind.equals("semaphore") || kind.equals("election") ? kind + "s" : "locks";
  }
}
