package io.lockstep.cli.check;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the calls of all clients, and records them. Thread-safe.
 *
 * <p>The cost of the search grows with the length of a history, and exponentially with its unknown
 * outcomes. So a key gets only a few of both, and then a new key replaces it. Its last calls are
 * reads that succeed: they reveal an acknowledged write that a failover has lost.
 */
final class KeyRotation {
  static final int KEYS = 3;
  static final int CALLS_MAX = 100;
  static final int UNKNOWN_MAX = 4;
  static final int LAST_READS = 6;

  private static final class Key {
    final String name;
    final List<Operation<Call, Response>> calls = new ArrayList<>();
    int open;
    int unknown;
    int lastReads;
    long revision = 1;

    /** The time from which the key gets only reads. */
    long readOnlySince = Long.MAX_VALUE;

    Key(String name) {
      this.name = name;
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final String folder;
  private final Random random;
  private final List<Key> current = new ArrayList<>();

  /** The current keys, and replaced keys with open calls. */
  private final Map<String, Key> unfinished = new HashMap<>();

  private long keys;
  private long values;

  KeyRotation(String folder, Random random) {
    this.folder = folder;
    this.random = random;
    for (int i = 0; i < KEYS; i++) {
      current.add(newKey());
    }
  }

  private Key newKey() {
    Key key = new Key(folder + ++keys);
    unfinished.put(key.name, key);
    return key;
  }

  /** Returns a call. The caller must pass it to {@link #end}. */
  Call begin() {
    lock.lock();
    try {
      Key key = current.get(random.nextInt(KEYS));
      key.open++;
      if (key.readOnlySince != Long.MAX_VALUE) {
        return new Call.Get(key.name);
      }
      return switch (random.nextInt(12)) {
        case 0, 1 -> put(key, new Condition.Always());
        case 2, 3 -> put(key, new Condition.RevisionIs(key.revision));
        case 4 -> put(key, new Condition.Absent());
        case 5 -> new Call.Delete(key.name, new Condition.Always());
        default -> new Call.Get(key.name);
      };
    } finally {
      lock.unlock();
    }
  }

  private Call put(Key key, Condition condition) {
    return new Call.Put(key.name, "v" + ++values, condition);
  }

  /**
   * Ends a call, and returns the history of its key if no further call can follow.
   *
   * @param operation null if the call failed and certainly changed nothing
   */
  @Nullable KeyHistory end(Call call, @Nullable Operation<Call, Response> operation) {
    lock.lock();
    try {
      Key key = Objects.requireNonNull(unfinished.get(call.key()));
      key.open--;
      if (operation != null) {
        add(key, operation);
      }
      if (key.open > 0 || current.contains(key)) {
        return null;
      }
      unfinished.remove(key.name);
      return new KeyHistory(key.name, key.calls);
    } finally {
      lock.unlock();
    }
  }

  private void add(Key key, Operation<Call, Response> operation) {
    key.calls.add(operation);
    Response response = operation.response();
    if (response == null) {
      key.unknown++;
    } else if (response instanceof Response.Written written) {
      key.revision = written.revision();
    }
    if (key.readOnlySince == Long.MAX_VALUE) {
      if (key.calls.size() >= CALLS_MAX || key.unknown >= UNKNOWN_MAX) {
        key.readOnlySince = response == null ? operation.invokedAt() : operation.returnedAt();
      }
    } else if (operation.call() instanceof Call.Get
        && operation.invokedAt() >= key.readOnlySince
        && ++key.lastReads == LAST_READS) {
      current.set(current.indexOf(key), newKey());
    }
  }

  /** Returns the histories that {@link #end} has not returned. No call may be open. */
  List<KeyHistory> remaining() {
    lock.lock();
    try {
      return current.stream().map(key -> new KeyHistory(key.name, key.calls)).toList();
    } finally {
      lock.unlock();
    }
  }
}
