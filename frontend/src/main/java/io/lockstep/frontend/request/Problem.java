package io.lockstep.frontend.request;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An error response (RFC 9457). Immutable.
 *
 * @param status the HTTP status, usually the default status of {@code code}
 * @param cause the reason for programs, if the code has several; otherwise null
 * @param detail what is wrong and what to do, for a user of any client. It contains no secrets, and
 *     only short quotes of the request. No program may depend on its words.
 * @param httpAdvice advice about headers, routes or fields, which only helps a user of plain HTTP;
 *     null if there is none
 * @param retryAfterMillis the time after which the client may retry the same request; negative if a
 *     retry cannot succeed
 * @param members additional fields of the response, in this order
 */
public record Problem(
    ProblemCode code,
    int status,
    @Nullable ProblemCause cause,
    String detail,
    @Nullable String httpAdvice,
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
    return new Problem(
        code, code.status(), null, detail, null, RequestOutcome.NOT_APPLIED, -1, List.of());
  }

  /** Returns a copy with a different HTTP status. */
  public Problem withStatus(int other) {
    return new Problem(code, other, cause, detail, httpAdvice, outcome, retryAfterMillis, members);
  }

  /** Returns a copy with a different outcome. */
  public Problem withOutcome(RequestOutcome other) {
    return new Problem(code, status, cause, detail, httpAdvice, other, retryAfterMillis, members);
  }

  /** Returns a copy that advises the client to retry after {@code millis}. */
  public Problem retryAfter(long millis) {
    return new Problem(code, status, cause, detail, httpAdvice, outcome, millis, members);
  }

  Problem withoutRetry() {
    return retryAfter(-1);
  }

  /** Returns a copy with a different cause. */
  public Problem withCause(ProblemCause other) {
    return new Problem(code, status, other, detail, httpAdvice, outcome, retryAfterMillis, members);
  }

  /** Returns a copy with one more piece of advice for users of plain HTTP. */
  public Problem withHttpAdvice(String advice) {
    String all = httpAdvice == null ? advice : httpAdvice + "; " + advice;
    return new Problem(code, status, cause, detail, all, outcome, retryAfterMillis, members);
  }

  /** Returns a copy that has the cause and the advice of {@code reason}, and both details. */
  public Problem explainedBy(Problem reason) {
    String both = detail + "; " + reason.detail;
    return new Problem(
        code, status, reason.cause, both, reason.httpAdvice, outcome, retryAfterMillis, members);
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
    return new Problem(code, status, cause, detail, httpAdvice, outcome, retryAfterMillis, more);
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
    if (cause != null) {
      json.field("cause", cause.text());
    }
    if (httpAdvice != null) {
      json.field("http_advice", httpAdvice);
    }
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
