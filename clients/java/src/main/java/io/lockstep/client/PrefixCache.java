package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A local copy of the keys with a prefix, which a watch keeps up to date. Reads need no request.
 * Each read shows the state of one revision, so it never sees half of a transaction.
 *
 * <p>The copy lags behind the cluster, and keeps its last state while the cluster is unreachable.
 * After the cache was closed or has lost its access, reads throw {@link LockstepException}.
 */
public interface PrefixCache extends AutoCloseable {
  /** Returns a key of the copy. Pass the whole key, with the prefix. */
  Optional<KeyValue> get(Bytes key);

  /** Returns a key of the copy. Pass the whole key, with the prefix. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /** Returns all keys of the copy, in order. */
  List<KeyValue> list();

  /** Returns the revision up to which the copy has every change. */
  long revision();

  /** Returns whether a node has updated or confirmed the copy within the last 7 s. */
  boolean isConnected();

  /**
   * Waits until the copy has reached a revision, such as the result of a put. A revision that did
   * not change the prefix can take 5 s.
   *
   * @return false if the wait ended first
   */
  boolean awaitRevision(long revision, Duration wait) throws InterruptedException;

  /**
   * Calls a listener now with the present {@link WatchEvent.State}, and later with each event after
   * the copy has applied it. The later calls come from the thread that updates the copy, so a slow
   * listener delays it. Their exceptions go to that thread's handler of uncaught exceptions.
   */
  void addListener(Consumer<WatchEvent> listener);

  /**
   * Calls a listener once when the updates have ended, also if they have ended already. It runs on
   * a thread of the client, and gets the exception that reads now throw.
   */
  void onEnd(Consumer<LockstepException> listener);

  /** Stops the updates. */
  @Override
  void close();
}
