package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.Digest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent runs of a job. Its times are those of the leader's wall clock.
 *
 * @param user the user whose request has created it
 * @param everyMillis the period in which it must succeed; 0 if no client has stated one
 * @param goodMillis the end of its last good run, or else its creation
 * @param runs in the order of their starts
 */
public record Job(
    JobName name,
    String user,
    long everyMillis,
    long goodMillis,
    @Nullable Run lastSuccess,
    List<Run> runs) {
  public static final int RUNS_MAX = 50;

  public Job {
    runs = List.copyOf(runs);
  }

  public Job every(long millis) {
    return new Job(name, user, millis, goodMillis, lastSuccess, runs);
  }

  /** Of too many runs it drops the oldest that has ended, so that a hung run stays visible. */
  public Job started(Run run) {
    List<Run> kept = new ArrayList<>(runs);
    if (kept.size() == RUNS_MAX) {
      kept.remove(
          runs.stream().filter(old -> !old.isRunning()).findFirst().orElse(runs.getFirst()));
    }
    kept.add(run);
    return new Job(name, user, everyMillis, goodMillis, lastSuccess, kept);
  }

  /** Ends the run of a lease, if it still runs. */
  public Job ended(LeaseId lease, RunResult result, long now) {
    Run run = runOf(lease);
    if (run == null) {
      return this;
    }
    Run ended = run.ended(result, now);
    return new Job(
        name,
        user,
        everyMillis,
        isGood(ended) ? now : goodMillis,
        result.kind() == RunResult.Kind.SUCCESS ? ended : lastSuccess,
        replace(run, ended));
  }

  /** Counts a start that the run of this lease has kept out. */
  public Job refusedBy(LeaseId lease) {
    Run run = runOf(lease);
    return run == null
        ? this
        : new Job(
            name, user, everyMillis, goodMillis, lastSuccess, replace(run, run.withRefusal()));
  }

  /** The present run of a lease; null if it has none. */
  public @Nullable Run runOf(LeaseId lease) {
    return runs.stream()
        .filter(run -> run.isRunning() && run.lease().equals(lease))
        .findFirst()
        .orElse(null);
  }

  /** The oldest run that still runs, or else the one that has ended last. */
  public @Nullable Run current() {
    return runs.stream().filter(Run::isRunning).findFirst().orElse(lastEnded());
  }

  /** The run that has ended last, unless it was good. */
  public @Nullable Run failure() {
    Run last = lastEnded();
    return last == null || isGood(last) ? null : last;
  }

  /** Whether a whole period has passed without a good run. Periods count from 1970. */
  public boolean isLate(long now) {
    return everyMillis > 0 && now / everyMillis - goodMillis / everyMillis > 1;
  }

  private @Nullable Run lastEnded() {
    Run last = null;
    for (Run run : runs) {
      if (!run.isRunning() && (last == null || run.endMillis() >= last.endMillis())) {
        last = run;
      }
    }
    return last;
  }

  /** A release without a result counts, because a client such as ShedLock cannot give one. */
  private boolean isGood(Run run) {
    return run.result().kind() == RunResult.Kind.SUCCESS
        || (name.isLock() && !run.result().isKnown());
  }

  private List<Run> replace(Run before, Run after) {
    return runs.stream().map(run -> run.equals(before) ? after : run).toList();
  }

  long digest() {
    Digest digest =
        new Digest(everyMillis).add(name.text()).add(name.isLock()).add(user).add(goodMillis);
    runs.forEach(run -> run.addTo(digest));
    if (lastSuccess != null) {
      lastSuccess.addTo(digest);
    }
    return digest.value();
  }
}
