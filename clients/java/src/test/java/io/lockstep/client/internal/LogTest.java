package io.lockstep.client.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LogTest {
  private final ScriptedNode node = new ScriptedNode();
  private final RecordingLogger log = new RecordingLogger();
  private final AtomicLong now = new AtomicLong();
  private final Client client =
      new Client(node.settings().clock(now::get).logging(log).build(Map.of()));

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private Grant hold(String name) {
    node.script = _ -> Reply.granted("l");
    return client.lock(name).tryAcquire().orElseThrow();
  }

  private void acquireAndForget() {
    hold("forgotten");
  }

  @Test
  void loggerOfTheBuilderGetsTheMessages() {
    node.script = _ -> Reply.granted("l");
    Lockstep.Builder builder = Lockstep.builder().environment(Map.of()).logger(log);
    try (Lockstep own = builder.endpoints(client.http().settings().endpoints()).build()) {
      assertTrue(own.lock("left").tryAcquire().isPresent());
    }

    log.await("WARNING The lock 'left' was lost");
  }

  @Test
  void unreachableGrantIsLoggedWithItsOriginAndStillRenewed() {
    hold("closed").close();
    acquireAndForget();
    Waits.until(() -> {
      System.gc();
      return !log.lines.isEmpty();
    });
    now.set(SECONDS.toNanos(60));

    node.awaitRequest("POST /v1/locks/forgotten:renew");
    assertTrue(
        log.await("WARNING The lock 'forgotten' is still held").contains("acquireAndForget"));
    assertEquals(1, log.lines.size(), log.lines::toString);
  }

  @Test
  void doubtAndLossAreLoggedAndANameStaysOnItsLine() {
    Grant grant = hold("a\n{0}");
    node.script = _ -> Reply.never();

    now.set(SECONDS.toNanos(100));
    log.await("WARNING The lock 'a\\u000a{0}' is in doubt");
    now.set(SECONDS.toNanos(120));
    log.await("WARNING The lock 'a\\u000a{0}' was lost");
    assertEquals(Grant.State.LOST, grant.state());
  }

  @Test
  void outageCausesOneLineWhenAnotherEndpointResponds() {
    try (ScriptedNode other = new ScriptedNode()) {
      node.script = _ -> Reply.problem(503, "no-leader", "not_applied");
      other.script = _ -> other.seen.size() < 3 ? Reply.DROP : Reply.ok("{}");
      List<String> both = List.of(node.endpoint(), other.endpoint());
      try (Api api = new Api(node.settings().endpoints(both).logging(log).build(Map.of()))) {
        api.call(Request.get("/v1/kv/a"));
        api.call(Request.get("/v1/kv/a"));
      }

      String expected =
          "INFO The client changed from %s (no-leader) to %s."
              .formatted(node.endpoint(), other.endpoint());
      log.await("changed");
      assertEquals(List.of(expected), log.lines);
    }
  }

  @Test
  void refusalShowsTheDetailWithoutTheAdviceForHttp() {
    String problem =
        "{'code':'not-allowed','outcome':'not_applied','detail':'no','http_advice':'a header'}";
    node.script = _ -> new Reply(422, problem.replace('\'', '"'), true);

    assertEquals(
        "no", assertThrows(LockstepException.class, client.lock("a")::tryAcquire).getMessage());
  }

  @Test
  void refusalNamesTheMissingPermission() {
    String problem =
        "{'code':'forbidden','outcome':'not_applied','detail':'see the field',"
            + "'needs':{'on':'lock','may':'write','name':'a'}}";
    node.script = _ -> new Reply(403, problem.replace('\'', '"'), true);

    assertEquals(
        "your user lacks the permission lock:write for the name 'a':"
            + " ask an administrator to grant it",
        assertThrows(LockstepException.class, client.lock("a")::tryAcquire).getMessage());
  }
}
