package io.lockstep.http.keys;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/changes}: lists the past changes of keys or groups, by name or prefix. */
public final class ChangesResource implements Resource {
  public static final String PATH = "/v1/changes";

  /** The part of a path before the key. */
  public static final String PREFIX = PATH + "/";

  private final Reads reads;

  public ChangesResource(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    exchange.route("GET /v1/changes");
    AllowedMethods.readOnly(exchange);
    Bytes name = Keys.of(exchange, PREFIX);
    Query query = exchange.query();
    boolean prefix = query.flag("prefix");
    ChangeQuery wanted = ChangeQuery.of(exchange);
    Consistency consistency = Consistency.of(query);
    query.finish();
    if (prefix) {
      Keys.requirePrefix(name);
      reads.readOwn(
          exchange,
          consistency,
          (x, view) ->
              new ChangePage(
                      x, view, wanted, readable(x.access().reader(view), wanted.kind(), name))
                  .search());
    } else {
      if (wanted.kind() == ObjectKind.SHARD) {
        Keys.requireGroup(name);
      } else {
        KvGet.requireKey(name, "add ?prefix to list the changes of all keys");
      }
      reads.read(
          exchange,
          consistency,
          new Need.OnName(wanted.kind(), Verb.READ, name),
          (x, view) -> new ChangePage(x, view, wanted, name::equals).search());
    }
  }

  /** Selects the names with {@code prefix} that the client may read; null if it may read none. */
  static @Nullable Predicate<Bytes> readable(
      @Nullable Authorization reader, ObjectKind kind, Bytes prefix) {
    if (reader == null) {
      return name -> name.startsWith(prefix);
    }
    Rights rights = reader.rights();
    KeyRange wanted = KeyRange.prefix(prefix);
    if (rights.allowedRanges(kind, Verb.READ).stream()
        .noneMatch(allowed -> allowed.isBeforeEnd(prefix) && wanted.isBeforeEnd(allowed.from()))) {
      return null;
    }
    return name -> name.startsWith(prefix) && rights.allows(kind, Verb.READ, name);
  }
}
