package io.lockstep.client.internal;

import io.lockstep.client.Candidacy;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Campaigns in a loop, and reports the beginning and end of each term. */
final class CandidacyThread implements Candidacy {
  private static final Duration CLOSE_MAX = Duration.ofSeconds(15);

  private final Candidate candidate;
  private final Listener listener;
  private final Thread thread = Threads.daemon("candidacy", this::run);

  /** Guards the following fields, so that no interrupt reaches the listener. */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile boolean closed;
  private volatile @Nullable LeaseTimer leading;
  private Runnable closeAction = () -> {};

  private CandidacyThread(Candidate candidate, Listener listener) {
    this.candidate = candidate;
    this.listener = listener;
  }

  static Candidacy start(Candidate candidate, Listener listener) {
    CandidacyThread candidacy = new CandidacyThread(candidate, listener);
    candidate.grants().api.threads.start(candidacy.thread);
    return candidacy;
  }

  private void run() {
    try {
      for (HeldLeadership won = campaign(); won != null; won = campaign()) {
        try {
          won.leases.work.begin(won, thread);
          leading = won.timer;
          lead(new HeldTerm(won, new CountDownLatch(1)));
        } finally {
          leading = null;
          GuardedTask.release(won);
        }
      }
    } catch (Throwable e) {
      listener.failed(e);
    }
  }

  /** Returns null if the candidacy was closed first. */
  private @Nullable HeldLeadership campaign() throws InterruptedException {
    try {
      return setCloseAction(thread::interrupt) ? candidate.awaitElection() : null;
    } catch (InterruptedException | LockstepException e) {
      if (closed) {
        return null;
      }
      throw e;
    } finally {
      setCloseAction(() -> {});
      Thread.interrupted();
    }
  }

  private void lead(HeldTerm term) throws InterruptedException {
    if (!setCloseAction(term::end) || !term.isActive()) {
      return;
    }
    term.leadership.timer.onDoubt(term.leadership.timer.signals, term::end);
    try {
      listener.elected(term);
      // No listener reports that the program has closed the grant itself.
      while (term.isActive()) {
        term.ended.await(100, TimeUnit.MILLISECONDS);
      }
    } finally {
      term.end();
      listener.revoked();
    }
  }

  /** Returns false if the candidacy is closed already. */
  private boolean setCloseAction(Runnable action) {
    lock.lock();
    try {
      closeAction = action;
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      closeAction.run();
    } finally {
      lock.unlock();
    }
    new CloseWait(CLOSE_MAX, this::isEndangered)
        .untilInterruptOr(() -> !thread.isAlive() || CloseWait.dependsOnCaller(thread));
  }

  private boolean isEndangered() {
    LeaseTimer present = leading;
    return present != null && present.isEndangered();
  }

  private record HeldTerm(HeldLeadership leadership, CountDownLatch ended) implements Term {
    @Override
    public boolean isActive() {
      return leadership.isHeld() && !leadership.timer.wasDoubted() && ended.getCount() > 0;
    }

    @Override
    public void end() {
      ended.countDown();
    }
  }
}
