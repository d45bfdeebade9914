package io.lockstep.kv.model;

import io.lockstep.kv.model.ModelGroup.Worker;
import java.util.ArrayList;
import java.util.List;

/** A given-back shard in the model. It remembers each turn of its round, not only the last. */
final class ModelGivenBack {
  static final long REPORT_MILLIS = 120_000;

  /** A worker had its turn, with the lease of this index. */
  private record Turn(long index, boolean lastResort) {}

  final Worker home;
  String failedWorker = "";
  String reason = "";
  long failedAt = -REPORT_MILLIS;
  boolean ownerReported;
  boolean returning;
  long pauseEnd;

  private boolean several;
  private long pause = 30_000;
  private final List<Turn> turns = new ArrayList<>();

  ModelGivenBack(Worker home) {
    this.home = home;
  }

  void report(Worker worker, String text, long now) {
    several = now < failedAt + REPORT_MILLIS && (several || !failedWorker.equals(worker.name));
    failedWorker = worker.name;
    reason = text;
    failedAt = now;
  }

  boolean ownerFails(long now) {
    return ownerReported && now < failedAt + REPORT_MILLIS;
  }

  boolean isFailing(long now) {
    return ownerFails(now) || several && now < failedAt + REPORT_MILLIS;
  }

  void granted(long now) {
    ownerReported = false;
    returning = false;
    pauseEnd = now + pause;
  }

  void addTurn(Worker worker, long now) {
    turns.add(new Turn(worker.lease.index(), worker.isLastResort(now)));
  }

  /** A worker of last resort that has not failed may get the shard again. */
  void undoTurn(Worker worker) {
    long index = worker.lease.index();
    if (turns.stream().noneMatch(turn -> turn.lastResort() && turn.index() > index)) {
      turns.replaceAll(
          turn -> turn.equals(new Turn(index, true)) ? new Turn(index - 1, true) : turn);
    }
  }

  boolean hasTurns() {
    return !turns.isEmpty();
  }

  boolean hasRegularTurns() {
    return turns.stream().anyMatch(turn -> !turn.lastResort());
  }

  /** Except for the first regular one, a turn also passes over the workers that joined earlier. */
  boolean isUntried(Worker worker, long now) {
    Turn first = turns.stream().filter(turn -> !turn.lastResort()).findFirst().orElse(null);
    long index = worker.lease.index();
    return worker != home
        && !worker.name.equals(failedWorker)
        && turns.stream()
            .noneMatch(turn ->
                turn.equals(first)
                    ? turn.index() == index
                    : turn.lastResort() == worker.isLastResort(now) && turn.index() >= index);
  }

  void nextRound() {
    turns.clear();
    pause = Math.min(2 * pause, 16 * 60_000);
  }
}
