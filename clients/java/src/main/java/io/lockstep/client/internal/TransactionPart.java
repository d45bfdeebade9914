package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Comparison;
import io.lockstep.client.Json;
import io.lockstep.client.PutOption;
import io.lockstep.client.Step;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** A comparison or a step of a transaction, as JSON. */
public final class TransactionPart implements Comparison, Step {
  private final Json json;

  TransactionPart(Json json) {
    this.json = json;
  }

  /** Returns the comparisons of a key or prefix. */
  public static Subject subject(Bytes name, boolean prefix) {
    return new KeySubject(name, prefix);
  }

  /** Returns the comparison that a lease has not ended. */
  public static Comparison leaseAlive(String leaseId) {
    return new TransactionPart(Json.object().put("lease", leaseId).put("alive", true));
  }

  /** Returns a step that writes a key. */
  public static Step put(Bytes key, Bytes value, PutOption[] options) {
    Json step = KeyJson.withValue(KeyJson.withName("put", key), value);
    for (PutOption option : options) {
      RequestOption.of(option).addTo(step);
    }
    return new TransactionPart(step);
  }

  /** Returns a step that adds to a counter. */
  public static Step add(Bytes key, long delta) {
    return new TransactionPart(KeyJson.withName("add", key).put("delta", Long.toString(delta)));
  }

  /** Returns a step that adds to a counter within bounds. */
  public static Step addWithin(Bytes key, long delta, long min, long max) {
    return new TransactionPart(KeyJson.withBounds(KeyJson.withName("add", key), delta, min, max));
  }

  /** Returns a step that adds to a counter within bounds, and gives a new one a time to live. */
  public static Step addWithin(Bytes key, long delta, long min, long max, Duration ttl) {
    Json step = KeyJson.withBounds(KeyJson.withName("add", key), delta, min, max);
    return new TransactionPart(step.put("ttl", Objects.requireNonNull(ttl)));
  }

  /** Returns a step that reads or deletes a key. */
  public static Step onKey(String verb, Bytes key) {
    return new TransactionPart(KeyJson.withName(verb, key));
  }

  /** Returns a step that reads or deletes the keys with a prefix. */
  public static Step onPrefix(String verb, Bytes prefix, int limit) {
    return new TransactionPart(
        KeyJson.withName(verb, prefix).put("prefix", true).put("limit", limit));
  }

  static Json toJson(List<?> parts) {
    Json array = Json.array();
    for (Object part : parts) {
      if (!(part instanceof TransactionPart own)) {
        throw new IllegalArgumentException(
            "Create the parts of a transaction with the static methods of Comparison and Step.");
      }
      array.add(own.json);
    }
    return array;
  }

  @Override
  public String toString() {
    return json.toString();
  }

  private record KeySubject(Bytes name, boolean prefix) implements Subject {
    @Override
    public Comparison exists() {
      return existence(true);
    }

    @Override
    public Comparison isAbsent() {
      return existence(false);
    }

    @Override
    public Comparison modRevision(Operator operator, long revision) {
      return new TransactionPart(compared(operator).put("mod_revision", revision));
    }

    @Override
    public Comparison createRevision(Operator operator, long revision) {
      return new TransactionPart(compared(operator).put("create_revision", revision));
    }

    @Override
    public Comparison version(Operator operator, long version) {
      return new TransactionPart(compared(operator).put("version", version));
    }

    @Override
    public Comparison value(Operator operator, Bytes value) {
      return new TransactionPart(KeyJson.withValue(compared(operator), value));
    }

    @Override
    public Comparison value(Operator operator, long number) {
      return new TransactionPart(compared(operator).put("value", number));
    }

    @Override
    public Comparison hasLease(String leaseId) {
      return new TransactionPart(named().put("lease", leaseId));
    }

    private Comparison existence(boolean exists) {
      return new TransactionPart(
          prefix ? named().put("empty", !exists) : named().put("exists", exists));
    }

    private Json compared(Operator operator) {
      String sign =
          switch (operator) {
            case EQUAL -> "=";
            case NOT_EQUAL -> "!=";
            case LESS -> "<";
            case GREATER -> ">";
          };
      return named().put("op", sign);
    }

    private Json named() {
      return KeyJson.withName(prefix ? "prefix" : "key", name);
    }
  }
}
