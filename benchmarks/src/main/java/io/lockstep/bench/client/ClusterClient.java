package io.lockstep.bench.client;

import io.vertx.core.Future;
import java.util.function.Consumer;

/**
 * A client with one connection to one node. Call the methods on the event loop; the futures also
 * complete there.
 */
public interface ClusterClient {
  /** The number of keys that {@link #put} and {@link #get} use. */
  int KEYS = 1_000;

  /** The number of keys that one {@link #fill} writes. */
  int FILLED_AT_ONCE = 100;

  /** Writes a random key. */
  Future<Void> put();

  /** Reads a random key. The read is linearizable. */
  Future<Void> get();

  /** Reads a random key from the node's own state, which may be out of date. */
  Future<Void> staleGet();

  /** Acquires a lock, waits for it if necessary, and releases it. */
  Future<Void> lock(String name);

  /** Like {@link #lock}, but by etcd's lock calls if the product has them beside its own. */
  default Future<Void> lockAsEtcd(String name) {
    return lock(name);
  }

  /** Like {@link #lock}, but all grants use one lease or session, which the client keeps. */
  default Future<Void> lockWithLease(String name) {
    return lock(name);
  }

  /** Renews the client's own lease. */
  Future<Void> renew();

  /** Renews as many leases of the client as the product takes in one request. */
  default Future<Void> renewInBulk() {
    return renew();
  }

  /** Takes one id that no other client gets. */
  Future<Void> nextId();

  /** Writes the key that {@link #watch} observes. */
  Future<Void> publish(String value);

  /**
   * Passes each new value of one key to {@code values}. Completes when the watch is active. If the
   * watch ends, {@code ended} gets the reason.
   */
  Future<Void> watch(Consumer<String> values, Consumer<String> ended);

  /** Writes the keys from {@code first} on with one request. */
  Future<Void> fill(int first);

  void close();
}
