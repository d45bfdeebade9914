package io.lockstep.http.etcd;

import static io.lockstep.http.etcd.Conversions.toByteString;

import com.google.protobuf.ByteString;
import io.lockstep.http.etcd.proto.LeaseGrantRequest;
import io.lockstep.http.etcd.proto.LeaseGrantResponse;
import io.lockstep.http.etcd.proto.LeaseLeasesResponse;
import io.lockstep.http.etcd.proto.LeaseRevokeRequest;
import io.lockstep.http.etcd.proto.LeaseStatus;
import io.lockstep.http.etcd.proto.LeaseTimeToLiveRequest;
import io.lockstep.http.etcd.proto.LeaseTimeToLiveResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/** The calls of etcd's lease service, except for {@link LeaseKeepAlive}. */
final class LeaseCalls {
  /** Milliseconds in a second. */
  static final long SECOND_MILLIS = 1_000;

  /** Caps the TTL so that it fits in a command. The state machine enforces a much lower limit. */
  private static final long COMMAND_TTL_MILLIS_MAX = 1L << 40;

  /** The highest TTL that etcd accepts, in seconds. The limit of the state machine is lower. */
  private static final long TTL_MAX = 9_000_000_000L;

  /** The lowest TTL that etcd grants with its default election timeout, in seconds. */
  private static final long TTL_MIN = 2;

  private LeaseCalls() {}

  static void grant(EtcdCall call, LeaseGrantRequest request) {
    long seconds = Math.max(TTL_MIN, request.getTTL());
    long id = request.getID();
    if (seconds > TTL_MAX) {
      throw new EtcdException(EtcdError.TTL_TOO_LARGE);
    }
    grant(
        call,
        id == 0 ? randomId(call) : id,
        seconds,
        (revision, granted) ->
            call.answer(
                revision,
                LeaseGrantResponse.newBuilder()
                    .setID(granted.lease().nonce())
                    .setTTL(granted.ttlMillis() / SECOND_MILLIS)));
  }

  static long randomId(EtcdCall call) {
    return call.coordinator().nonce() & Long.MAX_VALUE | 1;
  }

  static void grant(
      EtcdCall call, long id, long seconds, EtcdCall.ResultHandler<LeaseGranted> handler) {
    call.submit(
        new Command.NamedLeaseGrant(Math.min(seconds * SECOND_MILLIS, COMMAND_TTL_MILLIS_MAX), id),
        LeaseGranted.class,
        handler);
  }

  static void revoke(EtcdCall call, LeaseRevokeRequest request) {
    call.submit(
        new Command.LeaseRevoke(new LeaseId(0, request.getID())),
        Result.Success.class,
        (revision, result) -> call.answerHeader(revision));
  }

  static void timeToLive(EtcdCall call, LeaseTimeToLiveRequest request) {
    LeaseId id = new LeaseId(0, request.getID());
    int keysMax = request.getKeys() ? Integer.MAX_VALUE : 0;
    call.read(
        new Need.OnLease(id, Verb.READ),
        view -> {
          LeaseView lease = view.lease(id, keysMax, call.access().reader(view));
          LeaseTimeToLiveResponse.Builder response =
              LeaseTimeToLiveResponse.newBuilder().setID(id.nonce());
          if (lease == null) {
            call.answer(view.revision(), response.setTTL(-1));
          } else {
            response
                .setTTL(lease.expiresInMillis() / SECOND_MILLIS)
                .setGrantedTTL(lease.ttlMillis() / SECOND_MILLIS);
            answerWithKeys(call, view.revision(), response, lease.keys());
          }
        });
  }

  private static void answerWithKeys(
      EtcdCall call, long revision, LeaseTimeToLiveResponse.Builder response, List<Bytes> keys) {
    int field = LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER;
    long bytes =
        keys.stream().mapToLong(key -> MessageParts.sizeOf(field, toByteString(key))).sum();
    Iterator<ByteString> items = keys.stream().map(Conversions::toByteString).iterator();
    if (bytes <= MessageParts.PART_BYTES) {
      items.forEachRemaining(response::addKeys);
      call.answer(revision, response);
    } else {
      call.respondInParts(
          revision,
          revision,
          new MessageParts(call.withHeader(revision, response), field, items, bytes));
    }
  }

  static void leases(EtcdCall call) {
    call.read(
        Need.on(ObjectKind.LEASE, Verb.READ),
        view -> {
          LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
          for (LeaseView lease : named(view)) {
            response.addLeases(LeaseStatus.newBuilder().setID(lease.id().nonce()));
          }
          call.answer(view.revision(), response);
        });
  }

  /** The leases that were created through etcd's API, sorted by their remaining time. */
  private static List<LeaseView> named(KvView view) {
    return view
        .leases(null, labels -> true, Integer.MAX_VALUE, Integer.MAX_VALUE, null)
        .items()
        .stream()
        .filter(lease -> lease.id().isNamed())
        .sorted(Comparator.comparingLong(LeaseView::expiresInMillis))
        .toList();
  }
}
