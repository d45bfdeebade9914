package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Candidacy;
import io.lockstep.client.Candidacy.Term;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leadership has a ttl of 120 s, on a clock that only the test moves. */
@Timeout(120)
class CandidacyTest {
  private static final String CAMPAIGN = "POST /v1/elections/e:campaign";
  private static final String RESIGN = "POST /v1/elections/e:resign";

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client = new Client(node.settings().clock(now::get).build(Map.of()));
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
  private volatile Runnable whenElected = () -> {};
  private volatile Runnable whenRevoked = () -> {};

  @BeforeEach
  void grantEverything() {
    node.script = _ -> Reply.granted("l");
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  @Test
  void closeRevokesWithoutAnInterruptAndThenResigns() throws Exception {
    Candidacy candidacy = start();
    Term term = next(Term.class);
    assertTrue(term.isActive());
    whenRevoked = () -> events.add(List.of(term.isActive(), Thread.interrupted(), node.lines()));

    candidacy.close();
    candidacy.close();

    assertEquals(List.of("revoked", List.of(false, false, List.of(CAMPAIGN))), List.copyOf(events));
    assertEquals(List.of(CAMPAIGN, RESIGN), node.lines());
  }

  @Test
  void endOfATermOrItsGrantStartsTheNextTerm() throws Exception {
    start();
    Term first = next(Term.class);
    first.end();
    assertEquals("revoked", events.take());
    Term second = next(Term.class);

    first.end();
    assertTrue(second.isActive());

    second.leadership().close();
    assertEquals("revoked", events.take());
    assertTrue(next(Term.class).isActive());
  }

  @Test
  void silentNetworkRevokesBeforeTheDeadline() throws Exception {
    start();
    Term term = next(Term.class);
    whenRevoked = () -> events.add(term.leadership().state());
    node.script = _ -> Reply.never();

    now.addAndGet(Duration.ofSeconds(91).toNanos());

    assertFalse(term.isActive());
    assertEquals("revoked", events.take());
    assertEquals(Grant.State.IN_DOUBT, events.take());
  }

  @Test
  void renewalAfterDoubtDoesNotReviveTheTerm() throws Exception {
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    whenRevoked = checked::join;
    start();
    Term term = next(Term.class);

    now.addAndGet(Duration.ofSeconds(91).toNanos());
    Waits.until(term.leadership()::isHeld);

    assertFalse(term.isActive());
    checked.complete(true);
  }

  @Test
  void listenerCanCloseItsCandidacy() throws Exception {
    Candidacy candidacy = start();
    whenRevoked =
        () -> {
          candidacy.close();
          events.add(Thread.currentThread());
        };

    next(Term.class).end();

    assertEquals("revoked", events.take());
    next(Thread.class).join();
    assertEquals(List.of(CAMPAIGN, RESIGN), node.lines());
  }

  @Test
  void exceptionOfTheListenerRevokesResignsAndIsReported() throws Exception {
    whenElected =
        () -> {
          throw new IllegalStateException("broken");
        };
    start();

    next(Term.class);
    assertEquals("revoked", events.take());
    assertEquals("broken", next(IllegalStateException.class).getMessage());
    assertEquals(List.of(CAMPAIGN, RESIGN), node.lines());
  }

  @Test
  void missingPermissionIsReported() throws Exception {
    node.script = _ -> Reply.problem(403, "forbidden", "not_applied");
    start();

    assertEquals("forbidden", next(LockstepException.class).code());
  }

  @Test
  void closedClientRevokesAndIsReported() throws Exception {
    start();
    next(Term.class);

    client.close();

    assertEquals("revoked", events.take());
    assertEquals("closed", next(LockstepException.class).code());
  }

  @Test
  void closeDuringACampaignUndoesItAndCallsNoListener() {
    node.script = _ -> Reply.never();
    Candidacy candidacy = start();
    node.awaitRequest(CAMPAIGN);
    grantEverything();

    candidacy.close();

    node.awaitRequest(RESIGN);
    assertEquals(List.of(), List.copyOf(events));
  }

  private <T> T next(Class<T> type) throws InterruptedException {
    return assertInstanceOf(type, events.take());
  }

  private Candidacy start() {
    return client.election("e").start(new Recorder());
  }

  private final class Recorder implements Candidacy.Listener {
    @Override
    public void elected(Term term) {
      events.add(term);
      whenElected.run();
    }

    @Override
    public void revoked() {
      events.add("revoked");
      whenRevoked.run();
    }

    @Override
    public void failed(Throwable error) {
      events.add(error);
    }
  }
}
