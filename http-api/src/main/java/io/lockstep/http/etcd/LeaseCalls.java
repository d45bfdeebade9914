package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.LeaseView;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  static LeaseId id(ProtoJson message) {
    return new LeaseId(0, message.number("ID"));
  }

  static void grant(EtcdCall call, ProtoJson message) {
    long seconds = Math.max(TTL_MIN, message.number("TTL"));
    long id = message.number("ID");
    if (seconds > TTL_MAX) {
      throw new EtcdException(EtcdError.TTL_TOO_LARGE);
    }
    grant(
        call,
        id == 0 ? randomId(call) : id,
        seconds,
        (revision, granted) -> {
          JsonWriter json = call.begin(revision);
          ProtoJsonWriter.number(json, "ID", granted.lease().nonce());
          ProtoJsonWriter.number(json, "TTL", granted.ttlMillis() / SECOND_MILLIS);
          call.end(json, revision);
        });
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

  static void revoke(EtcdCall call, ProtoJson message) {
    call.submit(
        new Command.LeaseRevoke(id(message)),
        Result.Success.class,
        (revision, result) -> call.answerHeader(revision));
  }

  static void timeToLive(EtcdCall call, ProtoJson message) {
    LeaseId id = id(message);
    boolean keys = message.flag("keys");
    call.read(
        new Need.OnLease(id, Verb.READ),
        view -> {
          LeaseView lease =
              view.lease(id, keys ? Integer.MAX_VALUE : 0, call.exchange().access().reader(view));
          long revision = view.revision();
          ListResponse response = new ListResponse(call.exchange(), revision);
          response.then(json -> call.node().header(json.begin(), revision));
          response.then(json -> write(json, id, lease));
          if (lease != null && !lease.keys().isEmpty()) {
            response.list("keys", lease.keys(), JsonWriter::base64);
          }
          response.then(JsonWriter::end).send();
        });
  }

  private static void write(JsonWriter json, LeaseId id, @Nullable LeaseView lease) {
    ProtoJsonWriter.number(json, "ID", id.nonce());
    if (lease == null) {
      json.field("TTL", "-1");
      return;
    }
    ProtoJsonWriter.number(json, "TTL", lease.expiresInMillis() / SECOND_MILLIS);
    ProtoJsonWriter.number(json, "grantedTTL", lease.ttlMillis() / SECOND_MILLIS);
  }

  static void leases(EtcdCall call) {
    call.read(
        Need.on(ObjectKind.LEASE, Verb.READ),
        view -> {
          List<LeaseView> leases = named(view);
          JsonWriter json = call.begin(view.revision());
          if (!leases.isEmpty()) {
            json.name("leases").beginArray();
            for (LeaseView lease : leases) {
              json.begin();
              ProtoJsonWriter.number(json, "ID", lease.id().nonce());
              json.end();
            }
            json.endArray();
          }
          call.end(json, view.revision());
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
