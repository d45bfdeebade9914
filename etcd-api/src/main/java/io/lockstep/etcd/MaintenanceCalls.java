package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.proto.AlarmMember;
import io.lockstep.etcd.proto.AlarmRequest;
import io.lockstep.etcd.proto.AlarmResponse;
import io.lockstep.etcd.proto.AlarmType;
import io.lockstep.etcd.proto.DefragmentResponse;
import io.lockstep.etcd.proto.HashKVRequest;
import io.lockstep.etcd.proto.HashKVResponse;
import io.lockstep.etcd.proto.HashResponse;
import io.lockstep.etcd.proto.MoveLeaderRequest;
import io.lockstep.etcd.proto.StatusResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The calls of etcd's maintenance service, except for {@link EtcdSnapshot}. */
final class MaintenanceCalls {
  /** The size of the smallest database that etcd can have. */
  private static final long PAGE_BYTES = 4_096;

  private MaintenanceCalls() {}

  /** Responds with the status of this node. Works without a leader. */
  static void status(EtcdCall call) {
    Coordinator coordinator = call.coordinator();
    RaftStatus status = coordinator.status();
    KvView view = coordinator.view();
    // Never 0: the response would omit the field then, and monitoring tools divide by its value.
    long bytes = Math.max(PAGE_BYTES, view.usedBytes());
    NodeId leader = status.leader();
    call.answer(
        view.revision(),
        StatusResponse.newBuilder()
            .setVersion(EtcdService.SERVER_VERSION)
            .setDbSize(bytes)
            .setLeader(leader == null ? 0 : call.node().memberId(leader))
            .setRaftIndex(status.commitIndexAtLeast(view.appliedIndex()))
            .setRaftTerm(status.term())
            .setRaftAppliedIndex(view.appliedIndex())
            .addAllErrors(errors(call, leader != null))
            .setDbSizeInUse(bytes)
            .setDbSizeQuota(view.limits().quotaBytes())
            .setIsLearner(status.membership().learner(coordinator.self()) != null));
  }

  /** The problems of this node, in etcd's words. */
  private static List<String> errors(EtcdCall call, boolean hasLeader) {
    List<String> errors = new ArrayList<>();
    if (!hasLeader) {
      errors.add(EtcdError.of(RequestRefusal.NO_LEADER).message());
    }
    for (AlarmType alarm : alarms(call.coordinator())) {
      long member = call.node().memberId(call.coordinator().self());
      errors.add("memberID:" + member + " alarm:" + alarm + " ");
    }
    return errors;
  }

  /**
   * Lists the alarms of this node. An alarm is active exactly as long as its cause exists. So
   * clients cannot activate an alarm, and deactivating one has no effect.
   */
  static void alarm(EtcdCall call, AlarmRequest request) {
    AlarmType wanted = request.getAlarm();
    if (wanted == AlarmType.UNRECOGNIZED) {
      throw EtcdException.unknownValue("alarm");
    }
    Coordinator coordinator = call.coordinator();
    List<AlarmType> alarms =
        switch (request.getAction()) {
          case GET -> alarms(coordinator);
          case DEACTIVATE -> List.of();
          case ACTIVATE ->
              throw new EtcdException(
                  new EtcdError(
                      EtcdError.UNIMPLEMENTED, "etcdserver: clients cannot activate alarms"));
          case UNRECOGNIZED -> throw EtcdException.unknownValue("action");
        };
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    for (AlarmType alarm : alarms) {
      if (wanted == AlarmType.NONE || wanted == alarm) {
        long member = call.node().memberId(coordinator.self());
        response.addAlarms(AlarmMember.newBuilder().setMemberID(member).setAlarm(alarm));
      }
    }
    call.answer(coordinator.view().revision(), response);
  }

  private static List<AlarmType> alarms(Coordinator coordinator) {
    List<AlarmType> alarms = new ArrayList<>();
    if (!coordinator.mayServe()) {
      alarms.add(AlarmType.CORRUPT);
    }
    if (!coordinator.hasRoom()) {
      alarms.add(AlarmType.NOSPACE);
    }
    return alarms;
  }

  /** Does nothing: the node frees compacted data by itself. */
  static void defragment(EtcdCall call) {
    call.respond(call.coordinator().view().revision(), DefragmentResponse.getDefaultInstance());
  }

  /** Responds with the hash of all current keys. It is equal on all nodes at the same revision. */
  static void hash(EtcdCall call) {
    KvView view = call.coordinator().view();
    hash(call, view, view.events().keys(), HashResponse.newBuilder()::setHash);
  }

  /** Responds with the hash of all keys at the requested revision. */
  static void hashKv(EtcdCall call, HashKVRequest request) {
    KeyRange all = KeyRange.prefix(Bytes.EMPTY);
    KvView view = call.coordinator().view().withHistoryOf(all);
    long revision = request.getRevision();
    boolean compacted = view.compactedRevision() > 0 || view.events().etcdCompaction() > 0;
    HashKVResponse.Builder response =
        HashKVResponse.newBuilder()
            .setCompactRevision(compacted ? view.events().oldestForEtcd() : -1)
            .setHashRevision(revision > 0 ? revision : view.revision());
    hash(call, view, KvCalls.keysAt(view, all, revision), response::setHash);
  }

  /**
   * Responds with the hash of {@code keys}. A worker thread computes the hash, because hashing a
   * state for the first time reads all its keys.
   */
  private static void hash(
      EtcdCall call, KvView view, KeySpace keys, IntFunction<Message.Builder> response) {
    call.offLoop(
        keys::digest, digest -> call.answer(view.revision(), response.apply(digest.intValue())));
  }

  static void transfer(EtcdCall call, MoveLeaderRequest request) {
    Coordinator coordinator = call.coordinator();
    if (!coordinator.status().isLeader()) {
      throw new EtcdException(
          new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: not leader"));
    }
    NodeId to = call.node().member(request.getTargetID());
    if (to == null || !coordinator.status().membership().isVoter(to)) {
      throw new EtcdException(
          new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: bad leader transferee"));
    }
    coordinator.transferLeadership(
        to, call.deadlineNanos(), leader -> call.onLoop(() -> transferred(call, leader)));
  }

  private static void transferred(EtcdCall call, @Nullable NodeId leader) {
    if (leader == null) {
      call.refuse(EtcdError.TIMED_OUT);
    } else {
      call.answerHeader(call.coordinator().view().revision());
    }
  }
}
