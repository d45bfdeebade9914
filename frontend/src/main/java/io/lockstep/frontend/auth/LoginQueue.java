package io.lockstep.frontend.auth;

import io.lockstep.frontend.auth.Login.Origin;
import io.lockstep.frontend.auth.Login.Proof;
import io.lockstep.frontend.auth.Login.Verdict;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the password of each login is checked. Owned by one thread, see {@link Threads}.
 *
 * <p>The logins of one origin are checked one after the other. So concurrent guesses cannot pass
 * the limits of {@link LoginFailures} and {@link ProofPace}, concurrent correct logins need only
 * one hash, and origins take turns in the hashing threads.
 */
public final class LoginQueue {
  /** Limits the memory of waiting logins, in units of {@link #weight}. */
  private static final int WEIGHT_MAX = 16_384;

  private static final int WEIGHT_PER_ADDRESS_MAX = WEIGHT_MAX / 2;
  private static final int WEIGHT_PER_ORIGIN_MAX = 2_048;
  private static final int PASSWORD_CHARS_PER_WEIGHT = 1_024;
  private static final int KNOWN_ORIGINS_MAX = 10_000;

  /** The threads and the clock of a queue. */
  public interface Threads {
    /** Runs a task on the thread that owns the queue. */
    void onOwner(Runnable task);

    /** Runs a slow task on a hashing thread. Tasks start in the order of the calls. */
    void onHasher(Runnable task);

    /** Runs a quick task later, on any thread. */
    void after(long nanos, Runnable task);

    long nanoTime();
  }

  /** The logins of one origin. A hashing thread has the first one, or it waits for its turn. */
  private static final class Waiting {
    private final Queue<Login> logins = new ArrayDeque<>();
    private int weight;
  }

  private final Threads threads;
  private final PasswordCheck passwords;
  private final Map<Origin, Waiting> waiting = new HashMap<>();
  private final Map<String, Integer> weightByAddress = new HashMap<>();
  private final LoginFailures failures = new LoginFailures();
  private final ProofPace pace = new ProofPace();

  /** Separate, so that invented names cannot displace the counts of real users. */
  private final LoginFailures failuresOfUnknownUsers = new LoginFailures();

  /**
   * The origins that have logged in. Only they get a cached password accepted without waiting for a
   * hashing thread. Otherwise a client with many addresses could test guesses against the cache.
   */
  private final SequencedSet<Origin> knownOrigins = new LinkedHashSet<>();

  private int weight;

  /** How long the last wrong password took to hash; an estimate before the first one. */
  private long hashNanos = TimeUnit.MILLISECONDS.toNanos(100);

  public LoginQueue(Threads threads, PasswordCheck passwords) {
    this.threads = threads;
    this.passwords = passwords;
  }

  /** Checks a login. Callable from any thread. */
  public void submit(Login login) {
    threads.onOwner(() -> {
      if (login.hash().isEmpty() && login.proof() == null) {
        refuseUnknownUser(login);
      } else {
        add(login);
      }
    });
  }

  /** Responds like for a wrong password and about as late, but uses no hashing thread. */
  private void refuseUnknownUser(Login login) {
    long now = threads.nanoTime();
    if (failuresOfUnknownUsers.allows(login.origin(), now)) {
      Bytes guess = guessOf(login);
      if (!failuresOfUnknownUsers.isRepeated(login.origin(), guess, now)) {
        failuresOfUnknownUsers.add(login.origin(), guess, now);
      }
      refuseLater(login);
    } else {
      login.callback().accept(Verdict.TOO_MANY);
    }
  }

  private void refuseLater(Login login) {
    threads.after(hashNanos, () -> login.callback().accept(Verdict.WRONG));
  }

  private Bytes guessOf(Login login) {
    return passwords.digest(login.hash(), login.password());
  }

  private void add(Login login) {
    Waiting others = waiting.get(login.origin());
    boolean isFull =
        others != null && others.weight + weight(login) > WEIGHT_PER_ORIGIN_MAX
            || !hasRoomFor(login) && (others != null || !knownOrigins.contains(login.origin()));
    if (isFull) {
      login.callback().accept(Verdict.TOO_MANY);
      return;
    }
    Waiting queue = waiting.computeIfAbsent(login.origin(), origin -> new Waiting());
    queue.logins.add(login);
    queue.weight += weight(login);
    weight += weight(login);
    weightByAddress.merge(login.origin().address(), weight(login), Integer::sum);
    if (others == null) {
      advance(login.origin(), queue);
    }
  }

  /** Whether a login fits into the queue, and into the share of its address. */
  private boolean hasRoomFor(Login login) {
    int ofAddress = weightByAddress.getOrDefault(login.origin().address(), 0);
    return weight + weight(login) <= WEIGHT_MAX
        && ofAddress + weight(login) <= WEIGHT_PER_ADDRESS_MAX;
  }

  private static int weight(Login login) {
    return 1 + login.password().length() / PASSWORD_CHARS_PER_WEIGHT;
  }

  /** Answers the logins of an origin until one of them must wait, or needs a hashing thread. */
  private void advance(Origin origin, Waiting queue) {
    for (Login login = queue.logins.peek(); login != null; login = queue.logins.peek()) {
      boolean isPassword = login.proof() == null;
      boolean isKnown = isPassword && knownOrigins.contains(origin);
      long waitNanos = isPassword ? 0 : pace.waitNanos(origin, threads.nanoTime());
      if (isPassword && !failures.allows(origin, threads.nanoTime())) {
        answerFirst(queue, Verdict.TOO_MANY);
      } else if (isLate(login)) {
        answerFirst(queue, Verdict.TIMED_OUT);
      } else if (waitNanos > 0) {
        threads.after(waitNanos, () -> threads.onOwner(() -> advance(origin, queue)));
        return;
      } else if (isKnown && passwords.isCached(login.hash(), login.password())) {
        answerFirst(queue, Verdict.CORRECT);
      } else if (isPassword && failures.isRepeated(origin, guessOf(login), threads.nanoTime())) {
        refuseLater(removeFirst(queue));
      } else {
        Login first = login;
        threads.onHasher(() -> hash(first, queue, isKnown));
        return;
      }
    }
    waiting.remove(origin);
  }

  /**
   * Runs on a hashing thread.
   *
   * @param missedCache whether the delay has told the client that the password is not the cached
   *     one. Such a guess must be counted even if it is late
   */
  private void hash(Login login, Waiting queue, boolean missedCache) {
    long start = threads.nanoTime();
    Proof checked = null;
    try {
      if (missedCache || !isLate(login)) {
        checked = check(login);
      }
    } finally {
      Proof result = checked;
      long nanos = threads.nanoTime() - start;
      threads.onOwner(() -> hashed(login.origin(), queue, result, nanos));
    }
  }

  private Proof check(Login login) {
    Supplier<Proof> proof = login.proof();
    if (proof != null) {
      return proof.get();
    }
    return passwords.matches(login.hash(), login.password()) ? Proof.CORRECT : Proof.WRONG;
  }

  /** {@code result} is null if the login was not checked in time. */
  private void hashed(Origin origin, Waiting queue, @Nullable Proof result, long nanos) {
    Login login = queue.logins.element();
    if (result == Proof.WRONG && login.proof() != null) {
      pace.failed(origin, threads.nanoTime());
    } else if (result == Proof.WRONG) {
      failures.add(origin, guessOf(login), threads.nanoTime());
      hashNanos = nanos;
    } else if (result == Proof.CORRECT) {
      knownOrigins.addLast(origin);
      if (knownOrigins.size() > KNOWN_ORIGINS_MAX) {
        knownOrigins.removeFirst();
      }
    }
    answerFirst(
        queue,
        switch (result) {
          case null -> Verdict.TIMED_OUT;
          case CORRECT -> Verdict.CORRECT;
          case WRONG, NO_GUESS -> Verdict.WRONG;
        });
    advance(origin, queue);
  }

  private void answerFirst(Waiting queue, Verdict verdict) {
    removeFirst(queue).callback().accept(verdict);
  }

  private Login removeFirst(Waiting queue) {
    Login login = queue.logins.remove();
    queue.weight -= weight(login);
    weight -= weight(login);
    weightByAddress.computeIfPresent(
        login.origin().address(), (_, sum) -> sum == weight(login) ? null : sum - weight(login));
    return login;
  }

  private boolean isLate(Login login) {
    return threads.nanoTime() - login.deadlineNanos() >= 0;
  }
}
