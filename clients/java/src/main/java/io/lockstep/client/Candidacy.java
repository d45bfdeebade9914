package io.lockstep.client;

/**
 * A campaign in the background, for a framework that expects callbacks. {@link Election#start}
 * begins it.
 */
public interface Candidacy extends AutoCloseable {
  /** One period as the leader. It is thread-safe. */
  interface Term {
    /** Returns the grant, for its token and for guards. The candidacy closes it. */
    Leadership leadership();

    /**
     * Returns whether the program may act as the leader. The first doubt ends the term for good.
     */
    boolean isActive();

    /** Ends this term, and does not wait. It has no effect on a later term. */
    void end();
  }

  /** Gets one call at a time, on the candidacy's thread. The client never interrupts a call. */
  interface Listener {
    /** A term has begun. Start the work on another thread: {@link #revoked} waits for this call. */
    void elected(Term term);

    /**
     * The term has ended, so stop the work. One call follows each {@link #elected}, and the client
     * resigns after it. In doubt, another candidate can be elected after a quarter of the ttl.
     */
    void revoked();

    /**
     * The candidacy has ended for an error that no retry solves, such as a missing permission, a
     * closed client, or an exception of this listener. This is the last call.
     */
    void failed(Throwable error);
  }

  /**
   * Ends the term or leaves the queue. It waits up to 15 s for that, unless the listener calls it,
   * the thread is interrupted, or the leadership is lost or about to expire. The rest continues in
   * the background.
   */
  @Override
  void close();
}
