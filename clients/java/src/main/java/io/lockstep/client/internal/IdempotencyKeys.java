package io.lockstep.client.internal;

import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * A pool of sessions, each with one open request at a time. The next key of a session tells the
 * cluster that it may delete the stored answer to the previous one.
 */
final class IdempotencyKeys {
  record Key(String session, long number) {
    String header() {
      return "lockstep-session:" + session + ":" + number;
    }
  }

  private final Deque<Key> unused = new ConcurrentLinkedDeque<>();

  Key take() {
    Key key = unused.pollFirst();
    return key != null ? key : new Key(UUID.randomUUID().toString().replace("-", ""), 1);
  }

  /** Frees the session of a key whose request the client will not send again. */
  void finish(Key key) {
    unused.addFirst(new Key(key.session, key.number + 1));
  }
}
