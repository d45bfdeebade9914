package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class CredentialsTest {
  private static final Reply EXPIRED = Reply.problem(401, "unauthenticated", "not_applied");

  private final ScriptedNode node = new ScriptedNode();
  private final RecordingLogger log = new RecordingLogger();
  @TempDir Path folder;

  @AfterEach
  void stop() {
    node.close();
  }

  private static String token(Seen request) {
    return request.headers().getFirst("Authorization").replace("Bearer ", "");
  }

  private void accept(String valid) {
    node.script = request -> token(request).equals(valid) ? Reply.ok("{}") : EXPIRED;
  }

  private Path write(String content) throws IOException {
    return Files.writeString(folder.resolve("token"), content);
  }

  private Client withFile(String content) throws IOException {
    return new Client(node.settings().tokenFile(write(content)).logging(log).build(Map.of()));
  }

  private String tokenOfNextCall(Client client) {
    client.api().call(Request.put("/v1/kv/a"));
    return token(node.seen.getLast());
  }

  @Test
  void refusedTokenIsReadAgainAndTheCallSucceeds() throws Exception {
    try (Client client = withFile("old\n")) {
      write("new\r\n");
      accept("new");

      assertEquals("new", tokenOfNextCall(client));
    }
  }

  @Test
  void refusedTokenWithoutASuccessorFailsAfterOneRequest() throws Exception {
    try (Client client = withFile("old")) {
      accept("new");

      assertEquals(
          401, assertThrows(LockstepException.class, () -> tokenOfNextCall(client)).status());
      assertEquals(1, node.seen.size());
    }
  }

  @Test
  void emptyFileKeepsTheTokenAndAChangedOneIsFollowedWithoutARefusal() throws Exception {
    try (Client client = withFile("old")) {
      write("");
      Waits.until(() -> tokenOfNextCall(client).equals("old") && !log.lines.isEmpty());
      log.await("holds no auth token");
      assertEquals("old", tokenOfNextCall(client));

      write("new");
      Waits.until(() -> tokenOfNextCall(client).equals("new"));
    }
  }

  @Test
  void partlyWrittenTokenDoesNotReplaceTheAcceptedOne() throws Exception {
    accept("old");
    try (Client client = withFile("old")) {
      tokenOfNextCall(client);
      write("ne");

      Waits.until(() ->
          tokenOfNextCall(client).equals("old")
              && node.seen.stream().anyMatch(r -> token(r).equals("ne")));
    }
  }

  @Test
  void waitSurvivesATokenThatIsRenewedAfterItsExpiry() throws Exception {
    AtomicInteger loadsAfterExpiry = new AtomicInteger();
    Settings.Builder settings =
        node.settings()
            .tokenSupplier(() ->
                node.seen.size() > 1 && loadsAfterExpiry.incrementAndGet() > 2 ? "new" : "old");
    try (Client client = new Client(settings.build(Map.of()))) {
      tokenOfNextCall(client);
      node.script = request -> token(request).equals("new") ? Reply.granted("l") : EXPIRED;

      client.lock("a").acquire(Duration.ofHours(1)).close();

      assertEquals("new", token(node.seen.getLast()));
    }
  }

  @Test
  void sourceThatHangsIsAskedAgainAfterHalfAMinute() throws Exception {
    AtomicLong now = new AtomicLong();
    AtomicInteger loads = new AtomicInteger();
    CompletableFuture<String> stale = new CompletableFuture<>();
    CachedValue<String> token =
        new CachedValue<>(
            "old",
            _ -> loads.incrementAndGet() == 1 ? stale.join() : "new",
            _ -> {},
            new Threads(Resources.SYSTEM).tasks,
            now::get);
    assertTrue(token.refreshIfOlder(Duration.ZERO));
    Waits.until(() -> loads.get() == 1);
    assertFalse(token.refreshIfOlder(Duration.ZERO));

    now.set(SECONDS.toNanos(30));
    assertTrue(token.refreshIfOlder(Duration.ZERO));

    Waits.until(() -> "new".equals(token.peek()));
    stale.complete("stale");
  }

  @Test
  void grantSurvivesTheExpiryOfItsToken() throws Exception {
    AtomicLong now = new AtomicLong();
    AtomicReference<String> valid = new AtomicReference<>("old");
    node.script = request -> token(request).equals(valid.get()) ? Reply.granted("l") : EXPIRED;
    try (Client client =
            new Client(node.settings().tokenSupplier(valid::get).clock(now::get).build(Map.of()));
        Grant grant = client.lock("a").tryAcquire().orElseThrow()) {
      CountDownLatch renewed = new CountDownLatch(1);
      grant.onRenewed(renewed::countDown);
      valid.set("new");
      now.set(SECONDS.toNanos(60));

      renewed.await();
      assertEquals(Duration.ofMinutes(2), grant.remaining());
    }
  }

  @Test
  void watchContinuesWithTheNewToken() throws Exception {
    node.headers = Map.of("Lockstep-Revision", "4");
    node.script =
        request ->
            token(request).equals("old")
                ? Reply.ok("{'event':'denied','code':'unauthenticated'}\n")
                : Reply.ok("{'event':'change','revision':5,'events':[]}\n");
    try (Client client = withFile("old");
        Watch watch = client.watch("a").open()) {
      write("new");

      assertInstanceOf(WatchEvent.Changes.class, watch.take());
    }
  }

  @Test
  void blockedSupplierDelaysNoCallAfterItsFirstToken() {
    AtomicInteger calls = new AtomicInteger();
    CompletableFuture<String> next = new CompletableFuture<>();
    Settings.Builder settings =
        node.settings().tokenSupplier(() -> calls.incrementAndGet() == 1 ? "first" : next.join());
    try (Client client = new Client(settings.build(Map.of()))) {
      Waits.until(() -> tokenOfNextCall(client).equals("first") && calls.get() == 2);

      assertEquals("first", tokenOfNextCall(client));
    } finally {
      next.complete("second");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"throws", "null", "two secret words"})
  void supplierWithoutATokenFailsTheCallAndNoMessageHasTheToken(String result) {
    Settings.Builder settings =
        node.settings()
            .tokenSupplier(() ->
                switch (result) {
                  case "throws" -> throw new IllegalStateException("bad response: secret");
                  case "null" -> null;
                  default -> result;
                });
    try (Client client = new Client(settings.build(Map.of()))) {
      LockstepException error =
          assertThrows(LockstepException.class, () -> tokenOfNextCall(client));

      assertEquals("unauthenticated", error.code());
      assertFalse(error.getMessage().contains("secret"), error.getMessage());
      assertEquals(List.of(), node.seen);
    }
  }

  @Test
  void fileMayBeTheResponseThatCreatedTheToken() throws Exception {
    Path file = write("\uFEFF{\"token\": \"abc\"}\r\n");
    Map<String, String> environment = Map.of("LOCKSTEP_AUTH_TOKEN_FILE", file.toString());
    assertEquals("abc", Settings.builder().build(environment).token());
  }

  @Test
  void fileInUtf16IsRefusedByName() throws Exception {
    Path file = write("");
    Map<String, String> environment = Map.of("LOCKSTEP_AUTH_TOKEN_FILE", file.toString());
    for (Charset charset : List.of(UTF_16, UTF_16LE)) {
      Files.writeString(file, "def\r\n", charset);
      assertEquals(
          "The auth token file " + file + " is not text in UTF-8. Save it as UTF-8.",
          assertThrows(IllegalArgumentException.class, () -> Settings.builder().build(environment))
              .getMessage());
    }
  }

  @Test
  void missingFileIsRefusedByNameUnlessTheEnvironmentHasAToken() {
    String file = folder.resolve("none").toString();
    Map<String, String> both = Map.of("LOCKSTEP_AUTH_TOKEN_FILE", file, "LOCKSTEP_AUTH_TOKEN", "a");
    Map<String, String> one = Map.of("LOCKSTEP_AUTH_TOKEN_FILE", file);

    assertEquals("a", Settings.builder().build(both).token());
    assertTrue(
        assertThrows(IllegalArgumentException.class, () -> Settings.builder().build(one))
            .getMessage()
            .contains(file + " does not exist"));
  }
}
