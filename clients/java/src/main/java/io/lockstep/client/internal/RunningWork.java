package io.lockstep.client.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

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

  /** Whether some work goes on although its grant is lost or about to be. */
  boolean isEndangered() {
    return running.entrySet().stream()
        .anyMatch(work -> work.getValue().ended.getCount() > 0 && work.getKey().isEndangered());
  }

  /** Waits for the work of other threads. */
  void await(CloseWait wait, Log log) {
    for (Work work : running.values()) {
      if (!wait.until(() -> work.ended.getCount() == 0 || CloseWait.dependsOnCaller(work.thread))) {
        log.warn(
            work.subject
                + " stays held until its work ends, although the client is closed."
                + " End the work after an interrupt, or close the client later.");
      }
    }
  }
}
