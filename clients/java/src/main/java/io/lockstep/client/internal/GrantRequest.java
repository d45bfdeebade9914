package io.lockstep.client.internal;

import io.lockstep.client.Grant.Kind;
import io.lockstep.client.Json;
import io.lockstep.client.Schedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The immutable description of a wanted grant. The fields go into the body of the request. */
record GrantRequest(
    Kind kind, List<String> names, Duration ttl, Map<String, Object> fields, CallerIntent intent) {
  static GrantRequest of(Kind kind, List<String> names) {
    if (names.contains("")) {
      throw new IllegalArgumentException("The name is empty. Give 1 to 1,024 bytes.");
    }
    return new GrantRequest(kind, names, Duration.ofSeconds(15), Map.of(), CallerIntent.NONE);
  }

  GrantRequest withTtl(Duration newTtl) {
    return new GrantRequest(kind, names, newTtl, fields, intent);
  }

  GrantRequest withIntent(UnaryOperator<CallerIntent> change) {
    return new GrantRequest(kind, names, ttl, fields, change.apply(intent));
  }

  GrantRequest with(String field, Object value) {
    Map<String, Object> changed = new HashMap<>(fields);
    changed.put(field, value);
    return new GrantRequest(kind, names, ttl, Map.copyOf(changed), intent);
  }

  /** Replaces an earlier schedule with all its fields. */
  GrantRequest withSchedule(Schedule schedule) {
    Map<String, Object> changed = new HashMap<>(fields);
    changed.keySet().removeAll(List.of("grace", "due"));
    changed.put("cron", schedule.expression());
    changed.put("zone", schedule.zone().getId());
    schedule.statedGrace().ifPresent(grace -> changed.put("grace", Request.duration(grace)));
    schedule.statedDue().ifPresent(due -> changed.put("due", due));
    return new GrantRequest(kind, names, ttl, Map.copyOf(changed), intent);
  }

  boolean hasSchedule() {
    return fields.containsKey("cron");
  }

  boolean isShared() {
    return "shared".equals(fields.get("mode"));
  }

  /** Returns the beginning of a sentence about the object. */
  String subject() {
    return GrantId.subject(kind, names);
  }

  String path() {
    return GrantId.path(kind, names.get(0));
  }

  /** Asks for the grant and a new lease, without waiting. */
  Request immediate() {
    Request request = intent.addToImmediate(post(Json.of(fields).put("ttl", ttl)));
    return names.size() == 1 && (kind == Kind.LOCK || kind == Kind.SEMAPHORE)
        ? request.batchable()
        : request;
  }

  /**
   * Asks for the grant, and waits for it. The position in the queue outlasts the wait, and ends
   * with the lease.
   */
  Request queued(String lease, Duration wait) {
    Json body = Json.of(fields).put("lease", lease).put("keep", true).put("wait", wait);
    return intent.addToQueued(post(body).waits(wait));
  }

  GrantId granted(Json response) {
    long token = kind == Kind.SHARD ? 0 : response.number("token");
    return new GrantId(kind, names, token, response.text("lease"));
  }

  private Request post(Json body) {
    if (names.size() > 1) {
      return Request.post("/v1/locks:acquire").body(body.put("names", names));
    }
    String verb =
        switch (kind) {
          case LOCK, SEMAPHORE -> ":acquire";
          case ELECTION -> ":campaign";
          case ONCE -> ":claim";
          case SHARD -> ":join";
        };
    return Request.post(path() + verb).body(body);
  }
}
