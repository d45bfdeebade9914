package io.lockstep.client.internal;

import static java.time.Duration.ZERO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The work under a grant may throw a checked exception, and the caller gets it as a cause. */
@Timeout(120)
class CheckedExceptionsTest {
  private final IOException checked = new IOException("The disk is full.");
  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client = new Client(node.settings().clock(now::get).build(Map.of()));

  @BeforeEach
  void script() {
    node.script = _ -> Reply.granted("L");
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private String fail(Grant grant) throws IOException {
    throw checked;
  }

  @Test
  void callerOfATaskThatWritesAFileDeclaresOnlyTheInterrupt(@TempDir Path folder)
      throws InterruptedException {
    Path file = folder.resolve("token");

    client.lock("a").run(ZERO, grant -> Files.writeString(file, "token " + grant.token()));

    assertEquals("token 7", client.lock("a").call(ZERO, _ -> Files.readString(file)));
  }

  @Test
  void blockingFormReportsTheFailureAndThrowsItAsTheCause() {
    List<Executable> forms =
        List.of(
            () -> client.lock("a").run(ZERO, this::fail),
            () -> client.lock("a").call(ZERO, this::fail),
            () -> client.election("e").run(this::fail),
            () -> client.once("o", "1").run(this::fail));
    for (Executable form : forms) {
      assertSame(checked, assertThrows(CompletionException.class, form).getCause());
      assertEquals(
          "failure;IOException", node.seen.getLast().headers().getFirst("Lockstep-Result"));
    }
    assertFalse(node.lines().toString().contains(":complete"), node.lines()::toString);
  }

  @Test
  void futureHasTheExceptionAsItsDirectCause() {
    List<CompletableFuture<?>> futures =
        List.of(
            client.lock("a").runAsync(ZERO, this::fail),
            client.lock("b").callAsync(ZERO, this::fail),
            client.semaphore("s", 2).runAsync(ZERO, this::fail),
            client.semaphore("t", 2).callAsync(ZERO, this::fail));
    for (CompletableFuture<?> future : futures) {
      assertSame(checked, assertThrows(CompletionException.class, future::join).getCause());
      assertSame(checked, assertThrows(ExecutionException.class, future::get).getCause());
    }
    assertTrue(node.lines().contains("POST /v1/semaphores/t:release"), node.lines()::toString);
  }

  @Test
  void lossOutranksTheExceptionAndHasItAsItsCause() {
    Executable run =
        () ->
            client
                .lock("a")
                .run(
                    ZERO,
                    grant -> {
                      now.addAndGet(Duration.ofHours(1).toNanos());
                      fail(grant);
                    });

    assertSame(checked, assertThrows(GrantLostException.class, run).getCause());
  }
}
