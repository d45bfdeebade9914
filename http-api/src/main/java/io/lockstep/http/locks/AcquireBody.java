package io.lockstep.http.locks;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The body of an acquire request.
 *
 * @param holder the lease that gets the grant
 * @param queueTtlMillis how long a durable ticket ({@code "keep":true}) stays in the queue after
 *     each poll; 0 if the client did not request one
 * @param signed whether the client wants a signed grant
 */
record AcquireBody(
    LeaseSource holder,
    LockRequest request,
    long queueTtlMillis,
    boolean signed,
    @Nullable ScheduleFields schedule) {
  private static final long DELAY_MILLIS_MAX = 3_600_000;
  private static final long QUEUE_TTL_MILLIS_DEFAULT = 60_000;
  private static final long QUEUE_TTL_MILLIS_MIN = 1_000;
  private static final long QUEUE_TTL_MILLIS_MAX = 86_400_000;

  /** Reads the options common to all kinds of lock, and the options specific to {@code kind}. */
  static AcquireBody read(LockKind kind, JsonBody json, @Nullable ScheduleFields schedule) {
    LeaseSource holder = holder(json);
    long waitMillis = BodyFields.waitMillis(json);
    long queueTtlMillis = queueTtlMillis(json);
    String owner = owner(json);
    LockRequest request =
        switch (kind) {
          case LOCK -> lockRequest(json, owner);
          case ELECTION -> candidacy(json, owner);
          case SEMAPHORE -> permitsRequest(json, owner);
        };
    boolean signed = signed(json);
    json.finish();
    return new AcquireBody(holder, request.withWait(waitMillis), queueTtlMillis, signed, schedule);
  }

  boolean isDurable() {
    return queueTtlMillis > 0;
  }

  @Nullable DueTime due() {
    return schedule == null ? null : schedule.due();
  }

  /** Whether the client wants a signed grant. */
  static boolean signed(JsonBody json) {
    return json.bool("signed", false);
  }

  private static LockRequest lockRequest(JsonBody json, String owner) {
    return LockRequest.of(mode(json.text("mode")), owner).withDelay(delayMillis(json));
  }

  private static LockMode mode(@Nullable String text) {
    return switch (text) {
      case null -> LockMode.EXCLUSIVE;
      case "exclusive" -> LockMode.EXCLUSIVE;
      case "shared" -> LockMode.SHARED;
      default -> throw FieldProblems.bad("mode", "must be \"exclusive\" or \"shared\"");
    };
  }

  private static LockRequest candidacy(JsonBody json, String owner) {
    long priority = json.integer("priority", 0);
    if (priority != (int) priority) {
      throw json.refuse("priority", "must be an integer of 32 bits");
    }
    Bytes value = json.bytes("value", "value_base64");
    return LockRequest.candidate(owner, (int) priority, value == null ? Bytes.EMPTY : value)
        .withDelay(delayMillis(json));
  }

  private static LockRequest permitsRequest(JsonBody json, String owner) {
    long limit = json.number("limit", 0, /* absent= */ -1);
    long permits = json.number("permits", 0, /* absent= */ 1);
    if (limit == -1) {
      throw FieldProblems.missing("limit");
    }
    requireInRange("limit", limit, Permits.LIMIT_MAX);
    requireInRange("permits", permits, limit);
    return LockRequest.of(new Permits((int) permits, (int) limit), owner);
  }

  private static void requireInRange(String field, long value, long max) {
    if (value < 1 || value > max) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, field + " must be from 1 to " + max)
              .with("field", field)
              .with("min", 1)
              .with("max", max));
    }
  }

  private static LeaseSource holder(JsonBody json) {
    long ttl = TimeToLive.of(json, -1);
    String lease = json.text("lease");
    if (ttl >= 0 && lease != null) {
      throw FieldProblems.bad("ttl", "cannot be combined with field 'lease'");
    }
    if (lease == null) {
      return new LeaseSource.OwnLease(ttl < 0 ? TimeToLive.TTL_MILLIS_DEFAULT : ttl);
    }
    LeaseId id = LeaseId.parse(lease);
    if (id == null) {
      throw FieldProblems.bad("lease", "is not a lease id");
    }
    return new LeaseSource.ExistingLease(id);
  }

  private static long queueTtlMillis(JsonBody json) {
    boolean keep = json.bool("keep", false);
    long millis = json.duration("queue_ttl", QUEUE_TTL_MILLIS_DEFAULT);
    if (!keep) {
      if (json.has("queue_ttl")) {
        throw FieldProblems.bad("queue_ttl", "applies only to a durable ticket: add \"keep\":true");
      }
      return 0;
    }
    if (millis < QUEUE_TTL_MILLIS_MIN || millis > QUEUE_TTL_MILLIS_MAX) {
      throw Durations.outOfRange("queue_ttl", QUEUE_TTL_MILLIS_MIN, QUEUE_TTL_MILLIS_MAX);
    }
    return millis;
  }

  private static long delayMillis(JsonBody json) {
    long millis = json.duration("lock_delay", 0);
    if (millis > DELAY_MILLIS_MAX) {
      throw Durations.outOfRange("lock_delay", 0, DELAY_MILLIS_MAX);
    }
    return millis;
  }

  private static String owner(JsonBody json) {
    String owner = json.text("owner");
    return BodyFields.checkedText("owner", owner == null ? "" : owner);
  }
}
