package io.lockstep.client;

/** The handle of a listener. */
public interface Subscription extends AutoCloseable {
  /** Removes the listener. A call that has begun continues. */
  @Override
  void close();
}
