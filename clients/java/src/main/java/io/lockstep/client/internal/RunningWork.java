package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** The grants under which the client runs work. They outlast the client until the work ends. */
final class RunningWork {
  private record Work(String subject, Thread thread, CountDownLatch ended) {}

  private final Map<LeaseTimer, Work> running = new ConcurrentHashMap<>();

  void begin(HeldGrant grant, Thread thread) {
    running.put(grant.timer, new Work(grant.id.subject(), thread, new CountDownLatch(1)));
  }

  void markEnded(HeldGrant grant) {
    Work work = running.get(grant.timer);
    if (work != null) {
      work.ended.countDown();
    }
  }

  void remove(HeldGrant grant) {
    running.remove(grant.timer);
  }

  boolean uses(LeaseTimer timer) {
    return running.containsKey(timer);
  }

  /** Returns the lost grants, except those whose listener relies on an exit to stop the work. */
  Set<LeaseTimer> lost() {
    return running.keySet().stream()
        .filter(LeaseTimer::isLostWithoutExit)
        .collect(Collectors.toSet());
  }

  /** Whether some work goes on although its grant is lost or about to be. */
  boolean isEndangered(Set<LeaseTimer> except) {
    return running.entrySet().stream()
        .filter(work -> work.getValue().ended.getCount() > 0 && !except.contains(work.getKey()))
        .anyMatch(work -> work.getKey().isEndangered());
  }

  /** Waits for the work of other threads. Work without its grant must not delay an exit. */
  void await(CloseWait wait, Log log) {
    for (Map.Entry<LeaseTimer, Work> entry : running.entrySet()) {
      Work work = entry.getValue();
      if (entry.getKey().state() != State.LOST
          && !wait.until(
              () -> work.ended.getCount() == 0 || CloseWait.dependsOnCaller(work.thread))) {
        log.warn(
            work.subject
                + " stays held until its work ends, although the client is closed."
                + " End the work after an interrupt, or close the client later.");
      }
    }
  }
}
