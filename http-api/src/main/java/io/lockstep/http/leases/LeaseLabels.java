package io.lockstep.http.leases;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads, matches and writes the labels of leases. */
final class LeaseLabels {
  private LeaseLabels() {}

  /** Validates the labels of a request and returns them as a list. */
  static List<Label> of(SortedMap<String, String> given) {
    List<Label> labels = new ArrayList<>(given.size());
    for (Map.Entry<String, String> label : given.entrySet()) {
      if (label.getKey().isEmpty()) {
        throw FieldProblems.bad("labels", "has an empty name");
      }
      if (label.getKey().indexOf('=') >= 0) {
        throw FieldProblems.bad("labels", "has a name that contains '='");
      }
      requireLength("a label's name", label.getKey(), Label.NAME_BYTES_MAX);
      requireLength("a label's value", label.getValue(), Label.VALUE_BYTES_MAX);
      labels.add(new Label(label.getKey(), label.getValue()));
    }
    return labels;
  }

  private static void requireLength(String what, String text, int bytesMax) {
    if (Bytes.utf8(text).length() > bytesMax) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, what + " must be at most " + bytesMax + " bytes long")
              .with("field", "labels")
              .with("limit", bytesMax));
    }
  }

  /**
   * Returns the filter for {@code label=name} or {@code label=name=value}. Without the parameter it
   * matches all leases.
   */
  static Predicate<List<Label>> filter(@Nullable String parameter) {
    if (parameter == null) {
      return labels -> true;
    }
    int equals = parameter.indexOf('=');
    String name = equals < 0 ? parameter : parameter.substring(0, equals);
    if (name.isEmpty()) {
      throw Query.bad("label", "must be name or name=value");
    }
    String value = equals < 0 ? null : parameter.substring(equals + 1);
    return labels ->
        labels.stream()
            .anyMatch(label ->
                label.name().equals(name) && (value == null || label.value().equals(value)));
  }

  /**
   * Writes the fields of a lease into an open object, without the keys and locks that are attached
   * to the lease. The object stays open.
   */
  static JsonWriter write(JsonWriter json, LeaseView lease) {
    json.field("id", lease.id().toString())
        .field("ttl_ms", lease.ttlMillis())
        .field("expires_in_ms", lease.expiresInMillis())
        .field("key_count", lease.keyCount());
    if (lease.anonymous()) {
      json.field("anonymous", true);
    }
    json.name("labels").begin();
    for (Label label : lease.labels()) {
      json.value(label.name()).plain(":").value(label.value());
    }
    return json.end();
  }
}
