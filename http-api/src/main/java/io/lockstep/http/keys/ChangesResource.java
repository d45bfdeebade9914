package io.lockstep.http.keys;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.ShardFields;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Topic;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/changes}: lists the past changes of keys, groups or locks, by name or prefix. */
public final class ChangesResource {
  private final Reads reads;

  public ChangesResource(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    Bytes name = Keys.of(exchange);
    Query query = exchange.query();
    boolean prefix = query.flag("prefix");
    boolean total = query.flag("total");
    ObjectKind kind = kindOf(query.text("kind"));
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
                      x,
                      historyOf(view, kind, KeyRange.prefix(name)),
                      wanted,
                      subject(view, kind, readable(x.access().reader(view), kind, name)))
                  .counting(total)
                  .search());
    } else {
      if (kind == ObjectKind.SHARD) {
        Keys.requireGroup(name);
      } else if (kind != ObjectKind.KEY) {
        Keys.requireName(name);
      } else {
        KvGet.requireKey(name, "add ?prefix to list the changes of all keys");
      }
      reads.read(
          exchange,
          consistency,
          new Need.OnName(kind, Verb.READ, name),
          (x, view) ->
              new ChangePage(
                      x,
                      historyOf(view, kind, KeyRange.of(name)),
                      wanted,
                      subject(view, kind, name::equals))
                  .counting(total)
                  .search());
    }
  }

  private static KvView historyOf(KvView view, ObjectKind kind, KeyRange names) {
    return kind == ObjectKind.KEY ? view.withHistoryOf(names) : view;
  }

  private static ObjectKind kindOf(@Nullable String kind) {
    return switch (kind == null ? "key" : kind) {
      case "key" -> ObjectKind.KEY;
      case "shard" -> ObjectKind.SHARD;
      case "lock" -> ObjectKind.LOCK;
      case "election" -> ObjectKind.ELECTION;
      case "semaphore" -> ObjectKind.SEMAPHORE;
      default -> throw Query.bad("kind", "must be key, shard, lock, election or semaphore");
    };
  }

  private static ChangePage.@Nullable Subject subject(
      KvView view, ObjectKind kind, @Nullable Predicate<Bytes> names) {
    if (names == null) {
      return null;
    }
    if (kind == ObjectKind.KEY || kind == ObjectKind.SHARD) {
      return new Names(kind, names);
    }
    return new GrantChanges(view, kind, names);
  }

  /** The keys or the groups with some names. */
  private record Names(ObjectKind kind, Predicate<Bytes> names) implements ChangePage.Subject {
    @Override
    public boolean isData() {
      return kind == ObjectKind.KEY;
    }

    @Override
    public boolean selects(Event event, WorkMeter meter) {
      boolean hasKind =
          kind == ObjectKind.KEY ? event instanceof Event.OfKey : event instanceof Event.OfShard;
      return hasKind && names.test(Topic.name(event));
    }

    @Override
    public void write(JsonWriter json, Event event) {
      if (event instanceof Event.OfKey key) {
        KeyFields.write(json, key, true);
      } else {
        ShardFields.write(json, (Event.OfShard) event);
      }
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
