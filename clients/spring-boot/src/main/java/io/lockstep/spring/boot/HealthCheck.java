package io.lockstep.spring.boot;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ClusterStatus;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports UP if the client reaches a node that knows a leader and accepts its credentials. */
final class HealthCheck {
  /** The status code and the details of Spring Boot's {@code Health}. */
  record Result(String status, Map<String, Object> details) {}

  private final Lockstep client;

  /** The user that may not read the cluster's state. It gets one refusal, not one in each check. */
  private volatile @Nullable String refusedUser;

  HealthCheck(Lockstep client) {
    this.client = client;
  }

  Result run() {
    try {
      String refused = refusedUser;
      if (refused != null && refused.equals(readUser())) {
        return upAs(refused);
      }
      return readCluster();
    } catch (LockstepException e) {
      return new Result("DOWN", Map.of("error", e.code() + ": " + e.getMessage()));
    }
  }

  private Result readCluster() {
    ClusterStatus status;
    try {
      status = client.status();
    } catch (LockstepException e) {
      if (!e.code().equals("forbidden")) {
        throw e;
      }
      String user = readUser();
      refusedUser = user;
      return upAs(user);
    }
    refusedUser = null;
    Map<String, Object> details = new LinkedHashMap<>();
    status
        .leader()
        .ifPresentOrElse(
            leader -> details.put("leader", leader),
            () -> details.put("error", "The node knows no leader."));
    details.put("node", status.node());
    details.put("warnings", status.warnings());
    return new Result(status.leader().isPresent() ? "UP" : "DOWN", details);
  }

  /** This read needs no permission. It is linearizable, so it fails without a leader. */
  private String readUser() {
    return client.http().call(ApiRequest.get("/v1/auth")).json().text("user");
  }

  private static Result upAs(String user) {
    return new Result("UP", Map.of("user", user));
  }
}
