package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A ticket for several locks, polled by a user who may write only one of them. */
class TicketPermissionTest {
  private static Trio trio;
  private static RawHttpClient http;
  private static String owner;
  private static String stranger;

  @BeforeAll
  static void start() {
    trio = new Trio();
    http = trio.leader.client();
    TestUsers users = new TestUsers(trio.leader);
    owner = users.user("owner", locks("common/"), locks("private/"));
    stranger = users.user("stranger", locks("common/"));
    users.mode(AuthMode.ENFORCE);
  }

  @AfterAll
  static void stop() {
    trio.close();
  }

  private static Permission locks(String prefix) {
    return new Permission(ObjectKind.LOCK, KeyRange.prefix(Bytes.utf8(prefix)), true, true, false);
  }

  /** Queues the owner for two locks, behind the stranger. Returns the target of a poll. */
  private static String enqueue(String name) throws IOException {
    String lock = "/v1/locks/common/" + name;
    assertEquals(200, http.post(lock + ":acquire", "{\"ttl\":\"60s\"}", stranger).status());
    String both =
        "{\"names\":[\"common/%s\",\"private/%<s\"],\"ttl\":\"60s\",\"keep\":true}".formatted(name);
    Response queued = http.post("/v1/locks:acquire", both, owner);
    return lock + "?ticket=" + queued.json().get("ticket").asText();
  }

  private static void assertRefused(Response response) {
    assertEquals(403, response.status(), response::text);
    assertFalse(response.text().contains("private/"), response::text);
  }

  private static void assertEachPollRefused(String poll) throws IOException {
    assertRefused(http.get(poll, stranger));
    assertRefused(http.get(poll + "&signed&wait=1s", stranger));
    try (RawHttpClient.Connection stream = http.connect()) {
      stream.send("GET", poll, new byte[0], stranger, "Accept: text/event-stream");
      assertRefused(stream.answerOrStreamHead(false));
    }
  }

  @Test
  void pollNeedsAllLocksOfTheTicket() throws IOException {
    String poll = enqueue("x");
    Waiting.until(
        "the key is published",
        () ->
            trio.leader.keys.inUse(trio.leader.coordinator.view().members().keys(), trio.leader.id)
                != null);
    assertEachPollRefused(poll);
    assertEquals(202, http.get(poll, owner).status());
    Response held = http.get("/v1/locks/common/x", stranger);
    String release = "{\"token\":" + held.json().findValue("token") + "}";
    assertEquals(200, http.post("/v1/locks/common/x:release", release, stranger).status());
    assertEachPollRefused(poll);
    assertEquals(2, http.get(poll + "&signed", owner).json().get("grants").size());
  }

  @Test
  void followerThatDoesNotKnowTheTicketYetRefusesThePoll() throws IOException {
    trio.restoreLeader();
    RawHttpClient follower = trio.follower.client();
    assertEquals(200, follower.get("/v1/auth", stranger).status());
    Runnable resume = trio.follower.pauseApplying();
    try (RawHttpClient.Connection poll = follower.connect()) {
      try {
        poll.send("GET", enqueue("y"), new byte[0], stranger);
        Waiting.until(
            "the follower catches up before it answers",
            () -> trio.follower.coordinator.openRequests().reads() == 1);
      } finally {
        resume.run();
      }
      assertRefused(poll.answer(false));
    }
  }
}
