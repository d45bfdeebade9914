package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.raft.bytes.Bytes;

/** The calls of etcd's lock service. */
final class LockCalls {
  /** The TTL of the lease that this node creates if the request names no lease. */
  private static final long TTL_SECONDS = 60;

  private LockCalls() {}

  /** Responds when the client holds the lock. */
  static void lock(EtcdCall call, ProtoJson message) {
    contend(
        call,
        message,
        Bytes.EMPTY,
        (winner, enqueuedAt, current) -> {
          JsonWriter json = call.begin(current);
          ProtoJsonWriter.bytes(json, "key", winner.key());
          call.end(json, current);
        });
  }

  static void unlock(EtcdCall call, ProtoJson message) {
    KvCalls.delete(call, message.bytes("key"));
  }

  /**
   * Waits for the lock or election that {@code message} names. Uses the lease in {@code message},
   * or grants a new lease if it has none.
   */
  static void contend(EtcdCall call, ProtoJson message, Bytes value, Contender.WinHandler onWin) {
    Bytes name = message.bytes("name");
    long lease = message.number("lease");
    if (lease != 0) {
      new Contender(call, name, lease, onWin).enqueue(value);
    } else {
      LeaseCalls.grant(
          call,
          LeaseCalls.randomId(call),
          TTL_SECONDS,
          (revision, granted) ->
              new Contender(call, name, granted.lease().nonce(), onWin).enqueue(value));
    }
  }
}
