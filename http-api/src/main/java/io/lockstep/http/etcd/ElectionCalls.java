package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** The calls of etcd's election service. */
final class ElectionCalls {
  private static final EtcdError NO_LEADER =
      new EtcdError(EtcdError.UNKNOWN, "election: no leader");
  private static final EtcdError NOT_LEADER =
      new EtcdError(EtcdError.UNKNOWN, "election: not leader");
  private static final EtcdError LEADER_MISSING =
      new EtcdError(EtcdError.UNKNOWN, "\"leader\" field must be provided");

  private ElectionCalls() {}

  /** Responds when the candidate is elected. */
  static void campaign(EtcdCall call, ProtoJson message) {
    Bytes name = message.bytes("name");
    LockCalls.contend(
        call,
        message,
        message.bytes("value"),
        (winner, enqueuedAt, current) -> elected(call, name, winner, enqueuedAt));
  }

  private static void elected(EtcdCall call, Bytes name, Contender winner, long enqueuedAt) {
    JsonWriter json = call.begin(enqueuedAt).name("leader").begin();
    ProtoJsonWriter.bytes(json, "name", name);
    ProtoJsonWriter.bytes(json, "key", winner.key());

    ProtoJsonWriter.number(json, "rev", winner.created());
    ProtoJsonWriter.number(json, "lease", winner.lease());
    call.end(json.end(), enqueuedAt);
  }

  /**
   * The leader that a client names in a request. {@code revision} is the create revision of {@code
   * key}.
   */
  private record Leader(Bytes key, long revision, long lease) {
    static Leader of(ProtoJson message) {
      ProtoJson leader = message.message("leader");
      if (leader == null) {
        throw new EtcdException(LEADER_MISSING);
      }
      Bytes key = leader.bytes("key");
      if (key.isEmpty()) {
        throw new EtcdException(EtcdError.KEY_NOT_PROVIDED);
      }
      if (key.length() > Limits.KEY_BYTES_MAX) {
        throw new EtcdException(EtcdError.TOO_LARGE);
      }
      return new Leader(key, leader.number("rev"), leader.number("lease"));
    }

    /**
     * Returns a transaction that runs {@code operation} only if the leader's key still has this
     * create revision.
     */
    Transaction ifLeading(Operation operation) {
      return new Transaction(
          List.of(Contender.createdAt(key, Math.max(0, revision))), List.of(operation), List.of());
    }
  }

  static void proclaim(EtcdCall call, ProtoJson message) {
    Leader leader = Leader.of(message);
    Bytes value = message.bytes("value");
    LeaseBinding binding =
        leader.lease() == 0
            ? new LeaseBinding.KeepLease()
            : new LeaseBinding.Attach(new LeaseId(0, leader.lease()));
    String type = EtcdOp.contentType(value);
    call.submit(
        leader.ifLeading(new Operation.Put(leader.key(), value, type, binding)),
        (revision, done) -> {
          if (done.then()) {
            call.answerHeader(revision);
          } else {
            call.refuse(NOT_LEADER);
          }
        });
  }

  static void resign(EtcdCall call, ProtoJson message) {
    Leader leader = Leader.of(message);
    call.submit(
        leader.ifLeading(new Operation.Delete(KeyRange.of(leader.key()), 0)),
        (revision, done) -> call.answerHeader(revision));
  }

  static void leader(EtcdCall call, ProtoJson message) {
    ContenderKeys candidates = ContenderKeys.of(message.bytes("name"));
    call.read(
        candidates.need(),
        view -> {
          KeyRecord first = candidates.first(view.events().keys());
          if (first == null) {
            throw new EtcdException(NO_LEADER);
          }
          JsonWriter json = call.begin(view.revision()).name("kv");
          ProtoJsonWriter.key(json, first);
          call.end(json, view.revision());
        });
  }
}
