package io.lockstep.client.internal;

import io.lockstep.client.ApiResponse;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.Optional;

/** A complete response. */
public final class Response implements ApiResponse {
  final ResponseStream head;
  private final byte[] body;
  private final long sentAt;

  Response(ResponseStream head, byte[] body, long sentAt) {
    this.head = head;
    this.body = body;
    this.sentAt = sentAt;
  }

  @Override
  public int status() {
    return head.status();
  }

  @Override
  public Optional<String> header(String name) {
    return head.header(name);
  }

  /** Returns {@code Lockstep-Revision}, or 0 if the response lacks it. */
  public long revision() {
    return Long.parseLong(header("Lockstep-Revision").orElse("0"));
  }

  /** Returns the endpoint that responded. */
  public String endpoint() {
    return head.endpoint();
  }

  /** Returns the time on the client's clock just before it sent the attempt that got this. */
  public long sentAt() {
    return sentAt;
  }

  @Override
  public byte[] body() {
    return body;
  }

  /** Returns the body if it is a JSON object, or else an empty object. */
  Json objectOrEmpty() {
    try {
      Json json = Json.parse(body);
      return json.isObject() ? json : Json.object();
    } catch (IllegalArgumentException e) {
      return Json.object();
    }
  }

  @Override
  public Json json() {
    try {
      return Json.parse(body);
    } catch (IllegalArgumentException e) {
      String message = endpoint() + " did not respond with JSON. Check that it is a Lockstep node.";
      throw new LockstepException("bad-response", Outcome.UNKNOWN, status(), message, e);
    }
  }
}
