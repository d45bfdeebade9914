package io.lockstep.frontend.auth;

import static io.lockstep.frontend.auth.Login.Verdict.CORRECT;
import static io.lockstep.frontend.auth.Login.Verdict.TIMED_OUT;
import static io.lockstep.frontend.auth.Login.Verdict.TOO_MANY;
import static io.lockstep.frontend.auth.Login.Verdict.WRONG;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.auth.Login.Proof;
import io.lockstep.frontend.auth.Login.Verdict;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The test runs the tasks of the hashing threads itself, and counts the hashes. */
class LoginQueueTest {
  private static final String HOST = "10.0.0.1";
  private static final String RIGHT = "right";
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Queue<Runnable> hashing = new ArrayDeque<>();
  private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::at));
  private long now;
  private int hashes;
  private int guesses;

  private final LoginQueue queue =
      new LoginQueue(
          new ManualThreads(),
          new PasswordCheck((hash, password) -> {
            hashes++;
            return password.equals(RIGHT);
          }));

  private record Timer(long at, Runnable task) {}

  private final class ManualThreads implements LoginQueue.Threads {
    @Override
    public void onOwner(Runnable task) {
      task.run();
    }

    @Override
    public void onHasher(Runnable task) {
      hashing.add(task);
    }

    @Override
    public void after(long nanos, Runnable task) {
      timers.add(new Timer(now + nanos, task));
    }

    @Override
    public long nanoTime() {
      return now;
    }
  }

  /**
   * Starts logins, and returns the list that gets their verdicts. No user "nobody..." exists. Each
   * "guess" differs.
   */
  private List<Verdict> start(int count, String user, String address, String password) {
    List<Verdict> verdicts = new ArrayList<>();
    Bytes hash = user.startsWith("nobody") ? Bytes.EMPTY : Bytes.utf8(user);
    for (int i = 0; i < count; i++) {
      Login.Origin origin = new Login.Origin(user, address);
      String sent = password.equals("guess") ? password + ++guesses : password;
      queue.submit(new Login(origin, hash, sent, now + TIMEOUT_NANOS, verdicts::add));
    }
    return verdicts;
  }

  private void hashAll() {
    while (!hashing.isEmpty()) {
      hashing.remove().run();
    }
  }

  /** Advances the clock until no login waits. */
  private void runTimers() {
    for (hashAll(); !timers.isEmpty(); hashAll()) {
      Timer next = timers.remove();
      now = Math.max(now, next.at());
      next.task().run();
    }
  }

  private Verdict logIn(String user, String address, String password) {
    List<Verdict> verdicts = start(1, user, address, password);
    hashAll();
    return verdicts.getFirst();
  }

  @Test
  void concurrentCorrectLoginsAllSucceedWithOneHash() {
    List<Verdict> verdicts = start(500, "app", HOST, RIGHT);
    hashAll();
    assertEquals(Collections.nCopies(500, CORRECT), verdicts);
    assertEquals(1, hashes);
  }

  @Test
  void concurrentGuessesGetTenChecksInAMinute() {
    List<Verdict> verdicts = start(300, "app", HOST, "guess");
    hashAll();
    assertEquals(10, Collections.frequency(verdicts, WRONG));
    assertEquals(290, Collections.frequency(verdicts, TOO_MANY));
    assertEquals(10, hashes);
    assertEquals(TOO_MANY, logIn("app", HOST, RIGHT));
    assertEquals(CORRECT, logIn("other", HOST, RIGHT));
    assertEquals(CORRECT, logIn("app", "10.0.0.2", RIGHT));
    now += TimeUnit.MINUTES.toNanos(1);
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
  }

  @Test
  void addressWithManyFailuresGetsOneGuessForEachUser() {
    for (int i = 0; i < 200; i++) {
      assertEquals(WRONG, logIn("user" + i, HOST, "guess"));
    }
    assertEquals(TOO_MANY, logIn("user0", HOST, "guess"));
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
  }

  @Test
  void loginWaitsForOneGuessOfAnotherUserAtMost() {
    start(10, "victim", HOST, "guess");
    List<Verdict> first = start(1, "app", HOST, RIGHT);
    hashing.remove().run();
    hashing.remove().run();
    assertEquals(List.of(CORRECT), first);
    assertEquals(List.of(CORRECT), start(1, "app", HOST, RIGHT), "a second login does not wait");
    assertEquals(
        List.of(), start(1, "app", "10.0.0.2", RIGHT), "a new address cannot use the cache");
  }

  @Test
  void inventedNamesUseNoHashAndDoNotResetTheCountsOfUsers() {
    start(10, "app", HOST, "guess");
    hashAll();
    for (int i = 0; i < 20_000; i++) {
      start(1, "nobody" + i, HOST, "guess");
    }
    assertEquals(List.of(), List.copyOf(hashing));
    assertEquals(TOO_MANY, logIn("app", HOST, "guess"));
    assertEquals(CORRECT, logIn("other", HOST, RIGHT));
  }

  @Test
  void unknownUserGetsTheSameVerdictsAsAWrongPasswordAfterADelay() {
    List<Verdict> verdicts = start(11, "nobody", HOST, "guess");
    assertEquals(List.of(TOO_MANY), verdicts);
    runTimers();
    assertEquals(10, Collections.frequency(verdicts, WRONG));
  }

  @Test
  void loginsThatTimeOutUncheckedAreNoFailures() {
    List<Verdict> verdicts = start(30, "app", HOST, "guess");
    now += TIMEOUT_NANOS;
    hashAll();
    assertEquals(Collections.nCopies(30, TIMED_OUT), verdicts);
    assertEquals(0, hashes);
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
  }

  @Test
  void guessThatMissedTheCacheIsCountedEvenIfItIsLate() {
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
    List<Verdict> verdicts = start(1, "app", HOST, "guess");
    now += TIMEOUT_NANOS;
    hashAll();
    assertEquals(List.of(WRONG), verdicts);
  }

  @Test
  void addressThatSendsMoreThanTheQueueHoldsLeavesRoomForAnother() {
    assertEquals(CORRECT, logIn("known", HOST, RIGHT));
    for (int i = 0; i < 10; i++) {
      start(2_000, "user" + i, HOST, "guess");
    }
    assertEquals(List.of(TOO_MANY), start(1, "late", HOST, RIGHT));
    assertEquals(List.of(CORRECT), start(1, "known", HOST, RIGHT));
    assertEquals(CORRECT, logIn("modest", "10.0.0.2", RIGHT));
    assertEquals(CORRECT, logIn("late", HOST, RIGHT), "the address has its share again");
  }

  @Test
  void fullQueueRefusesNewOriginsButNotKnownOnes() {
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
    String large = "x".repeat((1 << 20) - 1);
    assertEquals(List.of(TOO_MANY), start(3, "user", HOST, large));
    for (int i = 0; i < 14; i++) {
      assertEquals(List.of(), start(1, "user" + i, "10.0.1." + i, large));
    }
    assertEquals(List.of(TOO_MANY), start(1, "late", HOST, RIGHT));
    assertEquals(List.of(CORRECT), start(1, "app", HOST, RIGHT));
    hashAll();
    assertEquals(CORRECT, logIn("late", HOST, RIGHT));
  }

  @Test
  void repeatedWrongPasswordCountsOnceAlsoForAnUnknownUser() {
    for (String user : List.of("app", "nobody")) {
      List<Verdict> verdicts = start(300, user, HOST, "old");
      hashAll();
      runTimers();
      assertEquals(Collections.nCopies(300, WRONG), verdicts);
    }
    assertEquals(1, hashes);
    assertEquals(CORRECT, logIn("app", HOST, RIGHT));
  }

  @Test
  void correctProofWaitsASecondAfterAnyNumberOfWrongOnes() {
    for (int i = 0; i < 500; i++) {
      assertEquals(WRONG, prove(Proof.WRONG));
    }
    long before = now;
    for (int i = 0; i < 100; i++) {
      assertEquals(CORRECT, prove(Proof.CORRECT));
    }
    assertEquals(TimeUnit.SECONDS.toNanos(1), now - before);
  }

  @Test
  void correctProofsBuyNoGuesses() {
    for (int i = 0; i < 190; i++) {
      assertEquals(CORRECT, prove(Proof.CORRECT));
      assertEquals(WRONG, prove(Proof.WRONG));
    }
    assertEquals(TimeUnit.SECONDS.toNanos(180), now);
  }

  @Test
  void concurrentWrongProofsGetTenChecksAndThenOneASecond() {
    List<Verdict> verdicts = startProofs(300, "app", HOST, Proof.WRONG);
    List<Verdict> otherUser = startProofs(1, "other", HOST, Proof.CORRECT);
    List<Verdict> otherAddress = startProofs(1, "app", "10.0.0.2", Proof.CORRECT);
    hashAll();
    assertEquals(Collections.nCopies(10, WRONG), verdicts);
    assertEquals(List.of(CORRECT), otherUser);
    assertEquals(List.of(CORRECT), otherAddress);

    runTimers();
    assertEquals(14, Collections.frequency(verdicts, WRONG));
    assertEquals(286, Collections.frequency(verdicts, TIMED_OUT));
    assertEquals(CORRECT, prove(Proof.CORRECT));
  }

  @Test
  void quietTimeRestoresTenChecksAndNoMore() {
    assertEquals(WRONG, prove(Proof.WRONG));
    now += TimeUnit.DAYS.toNanos(1);
    List<Verdict> verdicts = startProofs(30, "app", HOST, Proof.WRONG);
    hashAll();
    assertEquals(Collections.nCopies(10, WRONG), verdicts);
  }

  @Test
  void failuresThatTestNoPasswordDelayNobody() {
    for (int i = 0; i < 200; i++) {
      assertEquals(WRONG, prove(Proof.NO_GUESS));
    }
    assertEquals(CORRECT, prove(Proof.CORRECT));
    assertEquals(0, now);
  }

  private List<Verdict> startProofs(int count, String user, String address, Proof proof) {
    List<Verdict> verdicts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      queue.submit(
          Login.withProof(
              new Login.Origin(user, address), () -> proof, now + TIMEOUT_NANOS, verdicts::add));
    }
    return verdicts;
  }

  private Verdict prove(Proof proof) {
    List<Verdict> verdicts = startProofs(1, "app", HOST, proof);
    runTimers();
    return verdicts.getFirst();
  }
}
