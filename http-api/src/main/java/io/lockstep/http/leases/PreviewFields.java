package io.lockstep.http.leases;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.LeasePreview;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Writes the user, the owner and the first few objects of a lease. */
final class PreviewFields {
  private static final int EXAMINED_MAX = 3;

  private PreviewFields() {}

  /** Writes into an open object, which stays open. */
  static JsonWriter write(
      JsonWriter json, KvView view, LeaseId id, @Nullable Authorization reader) {
    LeasePreview lease = view.listings().preview(id, EXAMINED_MAX, reader);
    if (lease.user() != null) {
      json.field("user", lease.user());
    }
    ShardTable.WorkerName worker = readableWorker(view, id, reader);
    if (worker != null) {
      json.field("owner", worker.worker());
    } else if (!lease.owner().isEmpty()) {
      json.field("owner", lease.owner());
    }
    if (lease.lockCount() != null) {
      json.field("lock_count", lease.lockCount());
    }
    json.name("preview").beginArray();
    if (worker != null) {
      begin(json, ObjectKind.SHARD, worker.group()).end();
    }
    for (LockName name : lease.locks()) {
      begin(json, ObjectKind.of(name.kind()), name.text()).end();
    }
    for (LockName name : lease.waitingFor()) {
      begin(json, ObjectKind.of(name.kind()), name.text()).field("waiting", true).end();
    }
    for (Bytes key : lease.keys()) {
      begin(json, ObjectKind.KEY, key).end();
    }
    return json.endArray();
  }

  private static ShardTable.@Nullable WorkerName readableWorker(
      KvView view, LeaseId id, @Nullable Authorization reader) {
    ShardTable.WorkerName worker = view.shards().leases().get(id);
    if (worker == null || reader == null) {
      return worker;
    }
    return reader.allows(new Need.OnName(ObjectKind.SHARD, Verb.READ, worker.group()))
        ? worker
        : null;
  }

  private static JsonWriter begin(JsonWriter json, ObjectKind kind, Bytes name) {
    return json.begin().field("kind", kind.text()).key("name", name);
  }
}
