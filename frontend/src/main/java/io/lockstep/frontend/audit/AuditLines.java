package io.lockstep.frontend.audit;

import io.lockstep.frontend.request.JsonWriter;
import java.time.Instant;

/** Writes the fields that the audit lines of all APIs have. */
public final class AuditLines {
  private AuditLines() {}

  /**
   * Begins a line.
   *
   * @param credential how the client was identified
   */
  public static JsonWriter begin(
      long wallMillis, String user, String credential, String address, String route) {
    return new JsonWriter(256)
        .begin()
        .field("at", Instant.ofEpochMilli(wallMillis).toString())
        .field("user", user)
        .field("by", credential)
        .field("from", address)
        .field("route", route);
  }
}
