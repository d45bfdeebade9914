package io.lockstep.client;

/** The grant of an {@link Election}. Closing it resigns. */
public interface Leadership extends Grant {
  /** Replaces the value that the leader publishes. */
  void proclaim(String value);
}
