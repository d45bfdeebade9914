package io.lockstep.kv.primitive;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The claimed and finished periods of one named piece of once-per-period work. Each of its claims
 * has a unique token. Immutable; a change takes O(log n).
 *
 * @param running the current claims, by period
 * @param runningTokens the claimed periods, by the token of the claim
 * @param done for each finished period, the token of the claim whose holder finished it
 * @param doneTokens the inverse of {@code done}: the finished periods, by token
 * @param exclusive the period of the exclusive claim; null if there is none
 */
public record OncePeriods(
    OrderedMap<Bytes, Claimed> running,
    OrderedMap<Long, Bytes> runningTokens,
    OrderedMap<Bytes, Long> done,
    OrderedMap<Long, Bytes> doneTokens,
    @Nullable Bytes exclusive) {
  /**
   * The maximum number of finished periods to store. Above this number, the period with the oldest
   * claim is removed.
   */
  public static final int DONE_MAX = 1_000;

  /** How many bytes a period counts against the quota, excluding the name of the work. */
  public static final long PERIOD_WEIGHT_BYTES = 512;

  /**
   * A claim on a period. The claim ends when its lease ends.
   *
   * @param isExclusive whether it keeps out the exclusive claims of other periods; from level 10 on
   */
  public record Claimed(long token, LeaseId lease, boolean isExclusive) {
    private long digest(Bytes period) {
      return new Digest(token).add(period).addNullable(lease).add(!isExclusive).value();
    }
  }

  /** No periods. */
  public static final OncePeriods EMPTY =
      new OncePeriods(
          OrderedMap.natural((period, claim) -> claim.digest(period)),
          OrderedMap.natural((token, period) -> 0),
          OrderedMap.natural((period, token) -> new Digest(token).add(period).value()),
          OrderedMap.natural((token, period) -> 0),
          null);

  /** The period of the current claim with this token; null if there is none. */
  public @Nullable Bytes periodOfClaim(long token) {
    return runningTokens.get(token);
  }

  /** Whether a period is claimed or finished. */
  public boolean has(Bytes period) {
    return running.contains(period) || done.contains(period);
  }

  /** Adds a claim. */
  public OncePeriods claimed(Bytes period, Claimed claim) {
    return new OncePeriods(
        running.put(period, claim),
        runningTokens.put(claim.token(), period),
        done,
        doneTokens,
        claim.isExclusive() ? period : exclusive);
  }

  /** Removes a claim, so that its period can be claimed again. */
  public OncePeriods freed(Bytes period) {
    Claimed claim = running.require(period);
    return new OncePeriods(
        running.remove(period),
        runningTokens.remove(claim.token()),
        done,
        doneTokens,
        claim.isExclusive() ? null : exclusive);
  }

  /**
   * Marks a period as finished. If there are then more than {@link #DONE_MAX} finished periods,
   * removes the one with the oldest claim, but never {@code period}.
   */
  public OncePeriods finished(Bytes period, long token) {
    OrderedMap<Bytes, Long> periods = done.put(period, token);
    OrderedMap<Long, Bytes> tokens = doneTokens.put(token, period);
    if (tokens.size() > DONE_MAX) {
      // Keep the period that was just finished, even if its claim is the oldest.
      long first = Invariant.present(tokens.remove(token).firstKey(), "other periods are finished");
      periods = periods.remove(tokens.require(first));
      tokens = tokens.remove(first);
    }
    return new OncePeriods(running, runningTokens, periods, tokens, exclusive);
  }

  /** Removes a finished period. */
  public OncePeriods reopened(Bytes period) {
    return new OncePeriods(
        running,
        runningTokens,
        done.remove(period),
        doneTokens.remove(done.require(period)),
        exclusive);
  }

  /** The number of claimed and finished periods. */
  int periodCount() {
    return running.size() + done.size();
  }

  long digest() {
    return new Digest(running.digest()).add(done.digest()).value();
  }
}
