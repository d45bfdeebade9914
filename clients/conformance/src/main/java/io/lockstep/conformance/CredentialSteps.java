package io.lockstep.conformance;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The steps that replace the credentials of the clients of a cluster with TLS. */
record CredentialSteps(Cluster cluster, JsonNode step) {
  /**
   * Replaces the token file. With {@code await_expiry}, it waits until the old token has expired.
   */
  void issueToken() throws IOException, InterruptedException {
    String body = "{\"ttl\":\"" + step.required("ttl_ms").asLong() + "ms\"}";
    JsonNode issued = new ServerRecord(cluster).send("POST", "/v1/users/alice:issue", body);
    String token = issued.required("token").asText();
    Path file = certificates().tokenFile();
    String old = Files.exists(file) ? Files.readString(file).strip() : "";
    Files.move(Files.writeString(file.resolveSibling("next"), token + "\n"), file, ATOMIC_MOVE);
    if (step.path("await_expiry").asBoolean()) {
      String[] header = {"Authorization", "Bearer " + old};
      Await.until(
          "the expiry of the old token",
          () -> cluster.send(0, "GET", "/v1/kv/any", "", header).statusCode() == 401);
    }
  }

  void replaceCertificate() throws IOException, InterruptedException {
    certificates().renewUser(step.required("user").asText());
  }

  private Certificates certificates() {
    return cluster
        .certificates()
        .orElseThrow(() -> new IllegalArgumentException("the step needs the cluster \"tls\""));
  }
}
