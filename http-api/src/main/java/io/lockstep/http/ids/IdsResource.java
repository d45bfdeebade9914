package io.lockstep.http.ids;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListPage;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;

/** Allocates the ids of a sequence, and reads and sets its state. Ids are decimal strings. */
public final class IdsResource {
  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public IdsResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  /** Writes a page of {@code GET /v1/ids}. */
  public static void list(ListPage page) {
    page.write(page.listings::sequences, sequence -> write(page.json, sequence));
  }

  /** {@code GET /v1/ids/{name}}. */
  public void show(Exchange exchange) {
    exchange.refuseBody();
    Bytes name = Keys.nameOf(exchange);
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.SEQUENCE, Verb.READ, name),
        (x, view) -> {
          if (view.hasSequence(name)) {
            JsonWriter json = x.json().begin().key("name", name);
            x.answer(200, view.revision(), write(json, view.sequence(name)).end());
          } else {
            x.problem(
                Problem.of(
                    ProblemCode.NAME_NOT_FOUND,
                    "no sequence has this name: check the spelling, or take an id to create it"));
          }
        });
  }

  /** {@code POST /v1/ids/{name}:set}. */
  public void set(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long next = id(json, "next", Sequence.NO_MAX);
      // The greatest BIGINT is a valid maximum, although no sequence reaches it.
      long max = Math.min(Sequence.NO_MAX, id(json, "max", Long.MAX_VALUE));
      boolean force = json.bool("force", false);
      json.finish();
      if (next == 0 && force) {
        throw FieldProblems.bad("next", "is missing: force needs the next id");
      }
      if (next == 0 && max == 0) {
        throw FieldProblems.bad("next", "is missing: send next, max or both");
      }
      mutations.submit(
          exchange,
          forLevel(new Command.SetSequence(name, next, max, force)),
          json,
          (x, applied, result) -> wasSet(x, name, next > 0, applied, result));
    });
  }

  /**
   * A restored cluster has the level of its backup. Below {@link Level#ELEVENTH}, the command knows
   * no force, and undoes each unused leap. So it gets a lower id only if the client forces it.
   */
  private Command.SetSequence forLevel(Command.SetSequence set) {
    KvView view = coordinator.view();
    Sequence sequence = view.sequence(set.name());
    if (view.level() >= Level.ELEVENTH || !sequence.hasLeaped()) {
      return set;
    }
    long raised = set.next() > sequence.next() ? set.next() : 0;
    long next = set.force() ? Math.max(set.next(), sequence.backupNext()) : raised;
    return new Command.SetSequence(set.name(), next, set.max());
  }

  /** The id in a field; 0 if the field is absent. */
  private static long id(JsonBody json, String field, long max) {
    if (!json.has(field)) {
      return json.integer(field, 0);
    }
    long id = json.integer(field);
    if (id < 1 || id > max) {
      throw json.refuse(field, "must be from 1 to " + max);
    }
    return id;
  }

  private static void wasSet(
      Exchange exchange,
      Bytes name,
      boolean hasNext,
      AppliedResult applied,
      Result.Success result) {
    Result.SequenceSet set = Mutations.expect(Result.SequenceSet.class, result);
    if (hasNext && !set.changed() && set.backupNext() > 0 && set.next() > set.max()) {
      // A script that means to end the wait must not go on as if it had.
      Mutations.refuse(
          exchange, applied, new Failure.SequenceWaiting(set.backupNext(), set.max()), null);
      return;
    }
    JsonWriter json = exchange.json().begin().key("name", name);
    write(json, set.next(), set.max(), set.backupNext()).field("changed", set.changed());
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }

  /** Writes the fields that describe a sequence. */
  private static JsonWriter write(JsonWriter json, Sequence sequence) {
    return write(json, sequence.next(), sequence.max(), sequence.backupNext());
  }

  private static JsonWriter write(JsonWriter json, long next, long max, long backupNext) {
    json.field("reserved_below", Long.toString(next));
    if (max != Sequence.NO_MAX) {
      json.field("max", Long.toString(max));
    }
    return backupNext == 0
        ? json.field("state", "active")
        : json.field("state", next > max ? "waiting" : "leaped")
            .field("backup_next", Long.toString(backupNext));
  }

  /** {@code POST /v1/ids/{name}:next}. */
  public void next(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    Query query = exchange.query();
    long count = query.number("count", 1, Sequence.COUNT_MAX, 1);
    boolean withTimestamps = withTimestamps(query);
    query.finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      json.finish();
      mutations.submit(
          exchange, new Command.TakeIds(name, count, withTimestamps), json, IdsResource::taken);
    });
  }

  /** Whether the client wants a hybrid logical clock timestamp for each id: {@code format=hlc}. */
  private static boolean withTimestamps(Query query) {
    String format = query.text("format");
    if (format != null && !format.equals("hlc")) {
      throw Query.bad("format", "must be hlc");
    }
    return format != null;
  }

  private static void taken(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.IdsTaken taken = Mutations.expect(Result.IdsTaken.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("first", Long.toString(taken.first()))
            .field("last", Long.toString(taken.last()));
    if (taken.stampFirst() > 0) {
      long stampLast = taken.stampFirst() + taken.last() - taken.first();
      json.field("hlc_first", Long.toString(taken.stampFirst()))
          .field("hlc_last", Long.toString(stampLast));
    }
    exchange.answer(200, applied.revision(), json.end());
  }
}
