package io.lockstep.client.internal;

import io.lockstep.client.Candidacy;
import io.lockstep.client.LockstepException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Campaigns in a loop, and reports the beginning and end of each term. */
final class CandidacyThread implements Candidacy {
  private static final long CLOSE_MILLIS_MAX = 15_000;

  private final Candidate candidate;
  private final Listener listener;
  private final Thread thread = Threads.daemon("candidacy", this::run);

  /** Guards the following fields, so that no interrupt reaches the listener. */
  private final Object lock = new Object();

  private boolean closed;
  private boolean campaigning;
  private @Nullable HeldTerm latestTerm;

  private CandidacyThread(Candidate candidate, Listener listener) {
    this.candidate = candidate;
    this.listener = listener;
  }

  static Candidacy start(Candidate candidate, Listener listener) {
    CandidacyThread candidacy = new CandidacyThread(candidate, listener);
    candidacy.thread.start();
    return candidacy;
  }

  private void run() {
    try {
      for (HeldLeadership won = campaign(); won != null; won = campaign()) {
        try {
          lead(new HeldTerm(won, new CountDownLatch(1)));
        } finally {
          GuardedTask.release(won);
        }
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      listener.failed(e);
    }
  }

  /** Returns null if the candidacy was closed first. */
  private @Nullable HeldLeadership campaign() throws InterruptedException {
    synchronized (lock) {
      if (closed) {
        return null;
      }
      campaigning = true;
    }
    try {
      return candidate.awaitElection();
    } catch (InterruptedException | LockstepException e) {
      synchronized (lock) {
        if (closed) {
          return null;
        }
      }
      throw e;
    } finally {
      synchronized (lock) {
        campaigning = false;
        Thread.interrupted();
      }
    }
  }

  private void lead(HeldTerm term) throws InterruptedException {
    synchronized (lock) {
      if (closed || !term.isActive()) {
        return;
      }
      latestTerm = term;
    }
    term.leadership.onDoubt(term::end);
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

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      if (campaigning) {
        thread.interrupt();
      } else if (latestTerm != null) {
        latestTerm.end();
      }
    }
    try {
      if (!thread.equals(Thread.currentThread())) {
        thread.join(CLOSE_MILLIS_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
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
