package io.lockstep.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.BusyException;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class FreshGrantTest {
  private static final Duration WAIT = Duration.ofHours(1);

  private final List<Duration> waits = new ArrayList<>();

  /** A grant that calls one kind of listener as soon as it gets it. */
  private static final class ScriptedGrant {
    final Grant grant =
        (Grant)
            Proxy.newProxyInstance(
                Grant.class.getClassLoader(),
                new Class<?>[] {Grant.class},
                (proxy, method, arguments) -> call(method.getName(), arguments));
    final Duration ttl;
    final String event;
    Duration remaining;
    boolean closed;

    ScriptedGrant(long ttlSeconds, long remainingSeconds, String event) {
      this.ttl = Duration.ofSeconds(ttlSeconds);
      this.remaining = Duration.ofSeconds(remainingSeconds);
      this.event = event;
    }

    private @Nullable Object call(String method, Object[] arguments) {
      if (method.equals(event)) {
        remaining = event.equals("onLost") ? Duration.ZERO : ttl;
        ((Runnable) arguments[0]).run();
      }
      closed |= method.equals("close");
      return switch (method) {
        case "ttl" -> ttl;
        case "remaining" -> remaining;
        case "isHeld" -> !remaining.isZero();
        default -> null;
      };
    }
  }

  /** Each result is a scripted grant or an exception. */
  private Grant acquire(Duration wait, Object... results) throws InterruptedException {
    Iterator<Object> next = List.of(results).iterator();
    return FreshGrant.acquire(
        left -> {
          waits.add(left);
          Object result = next.next();
          if (result instanceof LockstepException failure) {
            throw failure;
          }
          return ((ScriptedGrant) result).grant;
        },
        wait);
  }

  private static LockstepException failure(String code) {
    return LockstepException.of(code, Outcome.APPLIED, 0, code, null);
  }

  /** A loaded leader lets two fifths of the ttl remain before a renewal. That can take hours. */
  @ParameterizedTest
  @CsvSource({"15, 15", "15, 8", "86400, 34560"})
  void grantWithEnoughTimeNeedsNoRenewal(long ttl, long remaining) throws Exception {
    ScriptedGrant fresh = new ScriptedGrant(ttl, remaining, "none");
    assertSame(fresh.grant, acquire(WAIT, fresh));
    assertEquals(List.of(WAIT), waits);
  }

  @ParameterizedTest
  @CsvSource({"15, 7", "15, 4", "60, 19"})
  void oldGrantWaitsForItsRenewal(long ttl, long remaining) throws Exception {
    ScriptedGrant old = new ScriptedGrant(ttl, remaining, "onRenewed");
    assertSame(old.grant, acquire(WAIT, old));
    assertEquals(old.ttl, old.remaining);
    assertFalse(old.closed);
  }

  @Test
  void lostGrantIsAcquiredAgainWithTheRestOfTheWait() throws Exception {
    ScriptedGrant lost = new ScriptedGrant(15, 4, "onLost");
    ScriptedGrant fresh = new ScriptedGrant(15, 15, "none");
    assertSame(fresh.grant, acquire(WAIT, lost, fresh));
    assertTrue(lost.closed);
    assertTrue(waits.get(1).compareTo(WAIT) < 0 && !waits.get(1).isZero(), waits::toString);
  }

  @Test
  void grantThatExpiresBeforeItsResponseIsAcquiredAgain() throws Exception {
    ScriptedGrant fresh = new ScriptedGrant(15, 15, "none");
    assertSame(fresh.grant, acquire(Duration.ZERO, failure("lease-expired"), fresh));
    assertEquals(List.of(Duration.ZERO, Duration.ZERO), waits);
  }

  @Test
  void secondOldGrantIsUsedWithoutAnotherWait() throws Exception {
    ScriptedGrant old = new ScriptedGrant(15, 4, "none");
    assertSame(old.grant, acquire(WAIT, new ScriptedGrant(15, 4, "onLost"), old));
  }

  @Test
  void secondLossIsReported() {
    LockstepException lost = failure("grant-lost");
    assertThrows(GrantLostException.class, () -> acquire(WAIT, lost, lost));
    assertEquals(2, waits.size());
  }

  @Test
  void busyLockIsNotAskedForAgain() {
    assertThrows(BusyException.class, () -> acquire(WAIT, failure("lock-held")));
    assertEquals(1, waits.size());
  }

  @Test
  void interruptReleasesTheOldGrant() {
    ScriptedGrant old = new ScriptedGrant(15, 4, "none");
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> acquire(WAIT, old));
    assertTrue(old.closed);
  }
}
