package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /v1/cluster/limits}: shows and changes the limits that apply on all members. */
public final class LimitsResource {
  private static final long ABSENT = -1;
  private static final long MINUTE = 60_000;
  private static final long DAY = 86_400_000;

  /** The allowed values of a limit. Tests check that the API's guarantees hold in this range. */
  private record Range(long min, long max) {}

  private final Mutations mutations;
  private final Reads reads;

  public LimitsResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  public void get(Exchange exchange) {
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        Need.on(ObjectKind.CLUSTER, Verb.READ),
        (x, view) -> show(x, view.revision(), view.limits()));
  }

  public void set(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      mutations.submit(
          exchange,
          new Command.SetLimits(changes(json)),
          json,
          (x, applied, result) ->
              show(
                  x,
                  applied.revision(),
                  Mutations.expect(Result.LimitsSet.class, result).limits()));
    });
  }

  private static void show(Exchange exchange, long revision, Limits limits) {
    JsonWriter json = exchange.json().begin();
    for (Limit limit : Limit.values()) {
      json.field(limit.isTime() ? limit.text() + "_ms" : limit.text(), limit.of(limits));
    }
    exchange.answer(200, revision, json.field("revision", revision).end());
  }

  private static SortedMap<Limit, Long> changes(JsonBody json) {
    SortedMap<Limit, Long> changes = new TreeMap<>();
    for (Limit limit : Limit.values()) {
      String name = limit.text();
      long value = limit.isTime() ? json.duration(name, ABSENT) : number(json, name);
      if (value != ABSENT) {
        changes.put(limit, value);
      }
    }
    json.finish();
    if (changes.isEmpty()) {
      throw FieldProblems.bad(Limit.QUOTA_BYTES.text(), "or another limit is required");
    }
    changes.forEach((limit, value) -> requireInRange(limit, value));
    return changes;
  }

  private static long number(JsonBody json, String name) {
    return name.contains("bytes") ? json.size(name, ABSENT) : json.number(name, 0, ABSENT);
  }

  private static void requireInRange(Limit limit, long value) {
    Range range = rangeOf(limit);
    if (value >= range.min && value <= range.max) {
      return;
    }
    if (limit.isTime()) {
      throw Durations.outOfRange(limit.text(), range.min, range.max);
    }
    throw new ProblemException(
        Problem.of(
                ProblemCode.NOT_ALLOWED,
                limit.text() + " must be from " + range.min + " to " + range.max)
            .with("field", limit.text())
            .with("limit", value < range.min ? range.min : range.max));
  }

  private static Range rangeOf(Limit limit) {
    return switch (limit) {
      case VALUE_BYTES_MAX -> new Range(1 << 10, Limits.LARGE_VALUE_BYTES_MAX);
      case HISTORY_REVISIONS_MIN -> new Range(10_000, 1_000_000_000);
      case HISTORY_AGE_MAX, IDLE_LOCK_AGE_MAX -> new Range(MINUTE, 30 * DAY);
      case QUOTA_BYTES -> new Range(1 << 20, 1L << 40);
      // The default TTL must always be allowed.
      case LEASE_TTL_MIN -> new Range(1_000, TimeToLive.TTL_MILLIS_DEFAULT);
      case LEASE_TTL_MAX ->
          new Range(TimeToLive.TTL_MILLIS_DEFAULT, Limits.LEASE_TTL_MILLIS_HIGHEST);
      case KEYS_OF_RANGE_DELETE_MAX -> new Range(1, Limits.LARGE_RANGE_KEYS_MAX);
      case KEYS_ON_LEASE_MAX, WAITERS_ON_LOCK_MAX -> new Range(1, 10_000);
      case IDLE_LOCKS_MAX, STORED_ANSWERS_MAX -> new Range(1_000, 10_000_000);
      case SERVER_SILENCE_MAX -> new Range(3_000, 5 * MINUTE);
      case STORED_ANSWER_AGE_MAX -> new Range(MINUTE, 30 * DAY);
      case STORED_ANSWER_AGE_MIN -> new Range(MINUTE, DAY);
      case STORED_ANSWER_BYTES_MAX -> new Range(4 << 10, 64 << 10);
      case ENDED_LEASES_MAX -> new Range(1_000, 100_000);
    };
  }
}
