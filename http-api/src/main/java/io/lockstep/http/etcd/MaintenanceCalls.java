package io.lockstep.http.etcd;

import io.lockstep.http.cluster.BackupFormat;
import io.lockstep.http.cluster.Backups;
import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.service.Coordinator;
import io.lockstep.kv.KvView;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls of etcd's maintenance service. */
final class MaintenanceCalls {
  private static final long HASH_MASK = 0xffff_ffffL;

  /** The size of the smallest database that etcd can have. */
  private static final long PAGE_BYTES = 4_096;

  private static final String NONE = "NONE";
  private static final String NO_SPACE = "NOSPACE";
  private static final String CORRUPT = "CORRUPT";
  private static final List<String> ALARMS = List.of(NONE, NO_SPACE, CORRUPT);
  private static final List<String> ACTIONS = List.of("GET", "ACTIVATE", "DEACTIVATE");

  private MaintenanceCalls() {}

  /** Responds with the status of this node. Works without a leader. */
  static void status(EtcdCall call) {
    Coordinator coordinator = call.coordinator();
    RaftStatus status = coordinator.status();
    KvView view = coordinator.view();
    JsonWriter json = call.begin(view.revision()).field("version", EtcdResource.SERVER_VERSION);
    // Never 0: the response would omit the field then, and monitoring tools divide by its value.
    long bytes = Math.max(PAGE_BYTES, view.usedBytes());
    ProtoJsonWriter.number(json, "dbSize", bytes);
    NodeId leader = status.leader();
    ProtoJsonWriter.unsigned(json, "leader", leader == null ? 0 : call.node().memberId(leader));
    ProtoJsonWriter.number(json, "raftIndex", status.commitIndex());
    ProtoJsonWriter.number(json, "raftTerm", status.term());
    ProtoJsonWriter.number(json, "raftAppliedIndex", view.appliedIndex());
    ProtoJsonWriter.number(json, "dbSizeInUse", bytes);
    boolean learner = status.membership().learner(coordinator.self()) != null;
    ProtoJsonWriter.flag(json, "isLearner", learner);
    call.end(json, view.revision());
  }

  /**
   * Lists the alarms of this node. An alarm is active exactly as long as its cause exists. So
   * clients cannot activate an alarm, and deactivating one has no effect. As in etcd, the response
   * has no header.
   */
  static void alarm(EtcdCall call, ProtoJson message) {
    String wanted = ALARMS.get(message.enumIndex("alarm", ALARMS));
    String action = ACTIONS.get(message.enumIndex("action", ACTIONS));
    if (action.equals("ACTIVATE")) {
      throw new EtcdException(
          new EtcdError(EtcdError.UNIMPLEMENTED, "etcdserver: clients cannot activate alarms"));
    }
    Coordinator coordinator = call.coordinator();
    SortedSet<String> alarms = new TreeSet<>();
    if (!coordinator.hasRoom()) {
      alarms.add(NO_SPACE);
    }
    if (!coordinator.mayServe()) {
      alarms.add(CORRUPT);
    }
    alarms.removeIf(alarm -> !wanted.equals(NONE) && !wanted.equals(alarm));
    JsonWriter json = call.exchange().json().begin();
    if (action.equals("GET") && !alarms.isEmpty()) {
      json.name("alarms").beginArray();
      for (String alarm : alarms) {
        json.begin();
        ProtoJsonWriter.unsigned(json, "memberID", call.node().memberId(coordinator.self()));
        json.field("alarm", alarm).end();
      }
      json.endArray();
    }
    call.end(json, coordinator.view().revision());
  }

  /** Does nothing: the node frees compacted data by itself. */
  static void defragment(EtcdCall call) {
    call.end(call.exchange().json().begin(), call.coordinator().view().revision());
  }

  /**
   * Streams a backup in etcd's format, with one JSON object in each chunk. The concatenated blobs
   * form a Lockstep backup for {@code lockstep restore}, not a bbolt file.
   */
  static void snapshot(EtcdCall call, Backups backups) {
    backups.serve(
        call.exchange(),
        call.reads(),
        new Consistency.Linearizable(),
        revision -> new SnapshotFormat(call, revision));
  }

  private record SnapshotFormat(EtcdCall call, long revision) implements BackupFormat {
    @Override
    public CharSequence contentType() {
      return HeaderNames.JSON;
    }

    @Override
    public boolean needsRemainingBytes() {
      return true;
    }

    @Override
    public byte[] piece(byte[] bytes, long remaining) {
      JsonWriter json = call.exchange().json().begin().name("result").begin();
      call.node().header(json, revision);
      ProtoJsonWriter.number(json, "remaining_bytes", remaining);
      ProtoJsonWriter.bytes(json, "blob", Bytes.wrap(bytes));
      json.end().end().plain("\n");
      return Arrays.copyOf(json.array(), json.size());
    }
  }

  /** Responds with the hash of all current keys. It is equal on all nodes at the same revision. */
  static void hash(EtcdCall call) {
    KvView view = call.coordinator().view();
    hash(call, view, view.events().keys(), json -> {});
  }

  /** Responds with the hash of all keys at the requested revision. */
  static void hashKv(EtcdCall call, ProtoJson message) {
    KvView view = call.coordinator().view();
    hash(
        call,
        view,
        KvCalls.keysAt(view, message.number("revision")),
        json -> ProtoJsonWriter.number(json, "compact_revision", view.compactedRevision() + 1));
  }

  /**
   * Responds with the hash of {@code keys} and with the fields that {@code more} writes. A worker
   * thread computes the hash, because hashing a state for the first time reads all its keys.
   */
  private static void hash(EtcdCall call, KvView view, KeySpace keys, Consumer<JsonWriter> more) {
    call.offLoop(
        keys::digest,
        digest -> {
          JsonWriter json = call.begin(view.revision());
          json.field("hash", digest & HASH_MASK);
          more.accept(json);
          call.end(json, view.revision());
        });
  }

  static void transfer(EtcdCall call, ProtoJson message) {
    Coordinator coordinator = call.coordinator();
    NodeId to = call.node().member(message.number("targetID"));
    if (to == null || !coordinator.status().membership().isVoter(to)) {
      throw new EtcdException(
          new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: bad leader transferee"));
    }
    coordinator.transferLeadership(
        to,
        call.exchange().deadlineNanos(0),
        leader -> call.onLoop(() -> transferred(call, leader)));
  }

  private static void transferred(EtcdCall call, @Nullable NodeId leader) {
    if (leader == null) {
      call.refuse(EtcdError.TIMED_OUT);
    } else {
      call.answerHeader(call.coordinator().view().revision());
    }
  }
}
