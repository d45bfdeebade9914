package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a new project with Spring Boot 3.5, ShedLock 6 and Spring Integration 6. */
@Timeout(600)
@InGroup(Group.PLATFORMS)
class Boot3IT {
  @TempDir Path folder;

  @Test
  void applicationWithAnOrdinaryRoleHasLocksLeadershipAndHealth() throws Exception {
    Boot3Project project = Boot3Project.build(folder);
    assertEquals(List.of("3.5"), versions(project, "org/springframework/boot/[^/]+"));
    assertEquals(List.of("6.2"), versions(project, "org/springframework/spring-[^/]+"));
    assertEquals(List.of("6.5"), versions(project, "org/springframework/integration/[^/]+"));
    assertEquals(List.of("6.10"), versions(project, "net/javacrumbs/shedlock/[^/]+"));

    LockstepNode node = LockstepNode.start();
    try (node) {
      String token = Nodes.enforceRoleOfShop(node);
      try (Lockstep rival =
          Lockstep.builder()
              .environment(Map.of())
              .endpoints(node.endpoint())
              .token(token)
              .build()) {
        Grant leadership = rival.lock("shop/leader").acquire(Duration.ofMinutes(1));
        try (Instance shop = project.start(node.endpoint(), token)) {
          assertInitiatorKeepsItsPosition(shop, rival, leadership);
          until("the lock", () -> shop.log().contains("shipped under shop/order"));
          until("the job", () -> !shop.tokens("report with token #").isEmpty());
          ApiRequest job = ApiRequest.get("/v1/jobs/shop/report");
          until("the job's result", () -> rival.http().call(job).json().has("last_success"));
          until("the health", () -> shop.log().contains("health UP"));
          assertFalse(shop.log().contains("health DOWN"), shop.log());

          stop(node);

          until("the outage", () -> shop.log().contains("health DOWN"));
        }
      }
    }
  }

  /** The compiler warns of a direct call of close on a resource. */
  private static void stop(LockstepNode node) {
    node.close();
  }

  private static void assertInitiatorKeepsItsPosition(Instance shop, Lockstep rival, Grant holder)
      throws Exception {
    Supplier<Integer> waiters =
        () ->
            rival.http().call(ApiRequest.get("/v1/locks/shop/leader")).json().list("queue").size();
    until(
        "the initiator", () -> shop.count("OnFailedToAcquireMutexEvent") > 0 && waiters.get() == 1);
    CompletableFuture<Grant> later = rival.lock("shop/leader").acquireAsync(Duration.ofMinutes(10));
    until("a later waiter", () -> waiters.get() == 2);
    int attempts = shop.count("OnFailedToAcquireMutexEvent");
    until("further attempts", () -> shop.count("OnFailedToAcquireMutexEvent") > attempts + 2);

    holder.close();

    until("the next leader", () -> later.isDone() || shop.count("OnGrantedEvent") > 0);
    assertTrue(later.cancel(true), "the later waiter has overtaken the initiator");
  }

  private static List<String> versions(Boot3Project project, String artifacts) throws IOException {
    return Pattern.compile("/" + artifacts + "/(\\d+\\.\\d+)")
        .matcher(project.libraries())
        .results()
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }
}
