package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.LockView;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests failures between a grant and its signature: the grant stays valid, and the response states
 * why it is not signed.
 */
class LateSignaturesTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private final CountDownLatch granted = new CountDownLatch(1);
  private final CountDownLatch notifyService = new CountDownLatch(1);
  private final CountDownLatch resumeApplying = new CountDownLatch(1);
  private String lock = "";

  @BeforeEach
  void awaitKey() {
    HttpTestNode node = LONE.node();
    Waiting.until(
        "the key is published",
        () -> node.coordinator.view().members().keys().inUse(node.id) != null);
  }

  @AfterEach
  void releaseLatches() {
    notifyService.countDown();
    resumeApplying.countDown();
    LONE.node().onPublish(Runnable::run);
  }

  /**
   * Makes a client wait for a signed grant of a lock, and releases the lock. The service learns of
   * the new grant only when {@link #notifyService} opens. The node applies no further entry until
   * {@link #resumeApplying} opens.
   */
  private RawHttpClient.Connection grantToWaiter(String name) throws Exception {
    lock = name;
    String path = "/v1/locks/" + name;
    long token =
        LONE.http().post(path + ":acquire", "{\"owner\":\"first\"}").json().get("token").asLong();
    RawHttpClient.Connection waiter = LONE.http().connect();
    send(waiter, "POST", path + ":acquire", "{\"owner\":\"next\",\"wait\":\"2s\",\"signed\":true}");
    Waiting.until("the request waits", () -> view().queueLength() == 1);
    LONE.node().onPublish(this::published);
    send(LONE.http().connect(), "POST", path + ":release", "{\"token\":" + token + "}");
    assertTrue(granted.await(10, TimeUnit.SECONDS), "the lock is granted");
    return waiter;
  }

  private static void send(
      RawHttpClient.Connection connection,
      String method,
      String target,
      String body,
      String... headers)
      throws Exception {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    String[] all = Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Request-Timeout: 100ms";
    connection.send(method, target, bytes, all);
  }

  private LockView view() {
    LockView view = LONE.node().coordinator.view().lock(LockName.lock(Bytes.utf8(lock)), 1);
    if (view == null) {
      throw new AssertionError(lock + " does not exist");
    }
    return view;
  }

  private void published(Runnable notification) {
    boolean next = view().holders().stream().anyMatch(holder -> holder.owner().equals("next"));
    if (!next || granted.getCount() == 0) {
      notification.run();
      return;
    }
    granted.countDown();
    await(notifyService);
    notification.run();
    await(resumeApplying);
  }

  private static void await(CountDownLatch latch) {
    try {
      if (!latch.await(20, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the test did not release the latch");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Commits a command without applying it. The node cannot confirm its state until it applies the
   * command.
   */
  private void commitWithoutApplying(String method, String target, String body, String... headers)
      throws Exception {
    long before = LONE.node().raft.status().commitIndex();
    send(LONE.http().connect(), method, target, body, headers);
    Waiting.until(
        "the command is committed", () -> LONE.node().raft.status().commitIndex() > before);
  }

  /** Waits until the node confirms its state, which it does before it signs a grant. */
  private static void awaitSigning() {
    Waiting.until(
        "the node confirms its state", () -> LONE.node().coordinator.openRequests().reads() > 0);
  }

  private static void assertMissing(String reason, JsonNode response) {
    assertEquals("held", response.path("state").asText(), response.toString());
    assertTrue(response.get("grant").isNull(), response.toString());
    assertEquals(reason, response.get("grant_missing").asText());
  }

  @Test
  void unconfirmedGrantIsNotSigned() throws Exception {
    try (RawHttpClient.Connection waiter = grantToWaiter("unconfirmed")) {
      commitWithoutApplying("PUT", "/v1/kv/later", "x");
      notifyService.countDown();
      assertMissing("not-confirmed", waiter.answer(false).json());
    }
  }

  @Test
  void grantOfANodeWithoutAKeyIsNotSigned() throws Exception {
    List<SigningKey> originalKeys = LONE.node().keys.keys();
    try (RawHttpClient.Connection waiter = grantToWaiter("keyless")) {
      LONE.node().keys.replace(List.of());
      notifyService.countDown();
      resumeApplying.countDown();
      assertMissing("no-key", waiter.answer(false).json());
    } finally {
      LONE.node().keys.replace(originalKeys);
    }
  }

  @Test
  void forciblyReleasedGrantIsNotSigned() throws Exception {
    try (RawHttpClient.Connection waiter = grantToWaiter("forced")) {
      String force = "/v1/locks/forced?force=true&reason=test";
      commitWithoutApplying("DELETE", force, "", RawHttpClient.newIdempotencyKey());
      notifyService.countDown();
      awaitSigning();
      resumeApplying.countDown();
      assertMissing("not-held", waiter.answer(false).json());
    }
  }

  @Test
  void lockIsReleasedWhenItsClientDisconnectsBeforeTheSignature() throws Exception {
    RawHttpClient.Connection waiter = grantToWaiter("left");
    commitWithoutApplying("PUT", "/v1/kv/later", "x");
    notifyService.countDown();
    awaitSigning();
    int open = LONE.node().http.stats().connections();
    waiter.close();
    Waiting.until(
        "the node has closed the connection", () -> LONE.node().http.stats().connections() < open);
    resumeApplying.countDown();
    Waiting.until("the lock is released", () -> view().holders().isEmpty());
  }
}
