package io.lockstep.ha;

import io.lockstep.client.Leadership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Campaigns on a thread of its own, and reports the beginning and end of each term. */
public final class Candidacy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);
  private static final long CLOSE_MILLIS_MAX = 15_000;

  /** Gets one call at a time. */
  public interface Listener {
    /** A term has begun. */
    void elected(Term term);

    /**
     * The term has ended, and the candidacy resigns next. Closing the candidacy causes no call.
     *
     * @return whether to campaign again
     */
    boolean revoked();

    /**
     * The candidacy has stopped for an error that no retry solves, such as a missing permission.
     */
    void failed(Throwable error);
  }

  private final Namespace namespace;
  private final Listener listener;
  private final Thread thread = new Thread(this::campaign, "lockstep-candidacy");
  private volatile boolean stopped;

  /** Creates a candidacy that has not started. */
  public Candidacy(Namespace namespace, Listener listener) {
    this.namespace = namespace;
    this.listener = listener;
  }

  /** Starts to campaign. It keeps trying while Lockstep is unreachable. */
  public void start() {
    thread.setDaemon(true);
    thread.start();
  }

  private void campaign() {
    try {
      while (!stopped) {
        namespace.election().run(this::lead);
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      if (!stopped) {
        listener.failed(e);
      }
    }
  }

  private void lead(Leadership leadership) throws InterruptedException {
    if (stopped) {
      return;
    }
    Term term = namespace.term(leadership);
    LOG.info("Elected in {} with token {}.", leadership.name(), leadership.token());
    try {
      listener.elected(term);
      term.awaitEnd();
    } finally {
      term.end();
      LOG.info(
          "The leadership of {} with token {} has ended.", leadership.name(), leadership.token());
      if (!stopped && !listener.revoked()) {
        stop();
      }
    }
  }

  private void stop() {
    stopped = true;
    thread.interrupt();
  }

  /** Resigns or leaves the queue, and waits a limited time for that. */
  @Override
  public void close() {
    stop();
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
