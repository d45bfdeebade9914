package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the permission checks of a stream with many watches. */
class WatchChecksTest {
  private static final int STEP = WatchChecks.STEP_CHECKS;
  private static final int WATCHES = 2 * STEP + 10;
  private static final Problem REFUSAL = Problem.of(ProblemCode.FORBIDDEN, "revoked");
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final WatchChecks watches = new WatchChecks(turns::add);
  private final List<AccessCheck> checked = new ArrayList<>();
  private final Set<AccessCheck> revoked = new HashSet<>();

  @BeforeEach
  void addWatches() {
    IntStream.range(0, WATCHES).forEach(i -> watches.add(watch(i)));
    mayRead("a");
  }

  private static AccessCheck watch(int number) {
    return new AccessCheck.ForNeed(
        new Need.OnName(ObjectKind.KEY, Verb.READ, Bytes.utf8("k" + number)));
  }

  private void mayRead(String prefix) {
    watches.setReadable(List.of(KeyRange.prefix(Bytes.utf8(prefix))));
  }

  private @Nullable Problem refusal() {
    return watches.refusal(check -> {
      checked.add(check);
      return revoked.contains(check) ? REFUSAL : null;
    });
  }

  /** The number of checks in each turn, if each turn has two writes. */
  private List<Integer> checksPerTurn() {
    List<Integer> counts = new ArrayList<>();
    for (Runnable turn = () -> {}; turn != null; turn = turns.poll()) {
      turn.run();
      int before = checked.size();
      assertNull(refusal());
      assertNull(refusal());
      counts.add(checked.size() - before);
    }
    return counts;
  }

  @Test
  void onlyChangedReadableKeysRepeatTheChecksOneStepInATurn() {
    assertEquals(List.of(STEP, STEP, 10), checksPerTurn());
    assertEquals(watches.all(), Set.copyOf(checked));
    mayRead("a");
    assertEquals(List.of(0), checksPerTurn());
    mayRead("b");
    assertEquals(List.of(STEP, STEP, 10), checksPerTurn());
  }

  @Test
  void sendingWatchIsCheckedBeforeItsStepUntilItIsRemoved() {
    revoked.add(watch(WATCHES - 1));
    assertNull(refusal());
    watches.setSending(watch(WATCHES - 1));
    assertEquals(REFUSAL, refusal());
    watches.remove(watch(WATCHES - 1));
    assertNull(refusal());
  }

  @Test
  void changeInEachTurnDoesNotDelayTheLastCheck() {
    revoked.add(watch(WATCHES - 1));
    for (String prefix : List.of("b", "c")) {
      assertNull(refusal());
      turns.remove().run();
      mayRead(prefix);
    }
    assertEquals(REFUSAL, refusal());
  }

  @Test
  void watchesThatOpenAndEndBetweenStepsHideNoOtherWatch() {
    assertNull(refusal());
    watches.remove(watch(0));
    watches.add(watch(WATCHES));
    checksPerTurn();
    IntStream.range(0, WATCHES).forEach(i -> assertTrue(checked.contains(watch(i))));
  }
}
