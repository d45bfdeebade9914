package io.lockstep.frontend.request;

import java.util.ArrayList;
import java.util.List;

/**
 * An error response (RFC 9457). Immutable.
 *
 * @param status the HTTP status, usually the default status of {@code code}
 * @param detail what is wrong and what to do; contains no secrets, and only short quotes of the
 *     request
 * @param retryAfterMillis the time after which the client may retry the same request; negative if a
 *     retry cannot succeed
 * @param members additional fields of the response, in this order
 */
public record Problem(
    ProblemCode code,
    int status,
    String detail,
    RequestOutcome outcome,
    long retryAfterMillis,
    List<Member> members) {

  /** An additional field of the response. */
  public sealed interface Member {
    String name();

    record Count(String name, long value) implements Member {}

    record Text(String name, String value) implements Member {}

    /** A value that is JSON already. */
    record Json(String name, JsonWriter value) implements Member {}
  }

  public Problem {
    members = List.copyOf(members);
  }

  /** Creates a problem with the outcome "not applied" that the client should not retry. */
  public static Problem of(ProblemCode code, String detail) {
    return new Problem(code, code.status(), detail, RequestOutcome.NOT_APPLIED, -1, List.of());
  }

  /** Returns a copy with a different HTTP status. */
  public Problem withStatus(int other) {
    return new Problem(code, other, detail, outcome, retryAfterMillis, members);
  }

  /** Returns a copy with a different outcome. */
  public Problem withOutcome(RequestOutcome other) {
    return new Problem(code, status, detail, other, retryAfterMillis, members);
  }

  /** Returns a copy that advises the client to retry after {@code millis}. */
  public Problem retryAfter(long millis) {
    return new Problem(code, status, detail, outcome, millis, members);
  }

  Problem withoutRetry() {
    return retryAfter(-1);
  }

  /** Returns a copy with a different detail. */
  public Problem withDetail(String other) {
    return new Problem(code, status, other, outcome, retryAfterMillis, members);
  }

  Problem withSuffix(String more) {
    return withDetail(detail + more);
  }

  /** A copy with one more field. */
  public Problem with(String name, long value) {
    return with(new Member.Count(name, value));
  }

  /** A copy with one more field. */
  public Problem with(String name, String value) {
    return with(new Member.Text(name, value));
  }

  /** A copy with one more field. */
  public Problem with(Member member) {
    List<Member> more = new ArrayList<>(members);
    more.add(member);
    return new Problem(code, status, detail, outcome, retryAfterMillis, more);
  }

  /** Whether the same request may succeed later. */
  public boolean retryable() {
    return retryAfterMillis >= 0;
  }

  /** Writes the body of the response. {@code instance} is the id of the request. */
  public void write(JsonWriter json, String instance, long revision, String leader) {
    json.begin()
        .field("type", "/v1/problems/" + code.text())
        .field("title", code.title())
        .field("status", status)
        .field("detail", detail)
        .field("instance", "urn:lockstep:request:" + instance)
        .field("code", code.text())
        .field("outcome", outcome.text())
        .field("retryable", retryable());
    if (retryAfterMillis >= 0) {
      json.field("retry_after_ms", retryAfterMillis);
    }
    json.field("revision", revision).field("leader", leader);
    for (Member member : members) {
      switch (member) {
        case Member.Count number -> json.field(number.name(), number.value());
        case Member.Text text -> json.field(text.name(), text.value());
        case Member.Json nested -> json.name(nested.name()).raw(nested.value());
      }
    }
    json.end();
  }
}
