package io.lockstep.kv.shard;

import io.lockstep.kv.map.Digest;

/**
 * The record of a shard that a worker has given back. Immutable.
 *
 * @param home the worker that gave it back first. The shard stays in the share of that worker
 * @param pauseEndMillis the cluster time from which the shard returns to its home
 */
public record GivenBack(
    String home, FailureReport report, Phase phase, Round round, long pauseEndMillis) {
  /** How many bytes a record counts against the quota. This covers its texts. */
  public static final long WEIGHT_BYTES = 1_024;

  /** The order is part of the snapshot format. */
  public enum Phase {
    /** The shard is on its way to the next worker, or its owner has not reported. */
    OFFERED,
    /** The owner has reported, and keeps the shard. */
    REPORTED,
    /** The shard is on its way to its home. */
    RETURNING
  }

  /** The record after the first report. */
  public static GivenBack of(String worker, String reason, long now) {
    return new GivenBack(
        worker, new FailureReport(worker, reason, now, false), Phase.REPORTED, Round.FIRST, 0);
  }

  /** Whether the owner keeps the shard although its task fails. */
  public boolean ownerFails(long now) {
    return phase == Phase.REPORTED && report.isRecent(now);
  }

  public boolean isFailing(long now) {
    return isFailingWhileRecent() && report.isRecent(now);
  }

  boolean isFailingWhileRecent() {
    return phase == Phase.REPORTED || report.severalWorkers();
  }

  /** This record after a further report by the owner of {@code grant}. */
  public GivenBack reported(ShardGrant grant, String reason, long now) {
    boolean several =
        report.isRecent(now)
            && (report.severalWorkers() || !report.worker().equals(grant.worker()));
    return new GivenBack(
        home,
        new FailureReport(grant.worker(), reason, now, several),
        grant.isMoving() ? phase : Phase.REPORTED,
        round,
        pauseEndMillis);
  }

  public GivenBack offered() {
    return new GivenBack(home, report, Phase.OFFERED, round, pauseEndMillis);
  }

  /** This record when the shard leaves an owner on which it works. That owner may get it again. */
  public GivenBack handedOverBy(ShardWorker owner) {
    return new GivenBack(home, report, Phase.OFFERED, round.before(owner), pauseEndMillis);
  }

  public GivenBack returning() {
    return new GivenBack(home, report, Phase.RETURNING, round.next(), pauseEndMillis);
  }

  /** This record in a round that begins without a return to the home. */
  public GivenBack inNextRound() {
    return new GivenBack(home, report, phase, round.next(), pauseEndMillis);
  }

  /** This record after a grant, which starts the pause again. */
  public GivenBack granted(Round newRound, long now) {
    return new GivenBack(home, report, Phase.OFFERED, newRound, now + newRound.pauseMillis());
  }

  long digest(int shard) {
    return new Digest(shard)
        .add(home)
        .add(report.worker())
        .add(report.reason())
        .add(report.millis())
        .add(report.severalWorkers())
        .add(phase.name())
        .add(round.number())
        .add(round.first())
        .add(round.regular())
        .add(round.lastResort())
        .add(pauseEndMillis)
        .value();
  }
}
