package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Condition;
import io.lockstep.client.ConflictException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Outcome;
import io.lockstep.client.PutOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Reads a key, computes its new value, and writes that if the key has not changed. */
final class KeyUpdate {
  private static final long PAUSE_MIN = Duration.ofMillis(1).toNanos();

  private KeyUpdate() {}

  static Bytes run(
      Api api, Bytes key, Function<Optional<Bytes>, Bytes> function, Condition[] guards) {
    for (Condition guard : guards) {
      if (!RequestOption.of(guard).isGuard()) {
        throw new IllegalArgumentException(
            "An update sets its own condition on the key. Pass only conditions on grants.");
      }
    }
    KeyValues kv = new KeyClient(api, Consistency.linearizable());
    Clock clock = api.settings().clock();
    long end = clock.nanos() + api.settings().timeout().toNanos();
    for (int conflicts = 0; ; conflicts++) {
      Optional<KeyValue> old = kv.get(key);
      Bytes value =
          Objects.requireNonNull(
              function.apply(old.map(KeyValue::value)), "The function returned null, not a value.");
      try {
        kv.put(key, value, options(old, guards));
        return value;
      } catch (ConflictException e) {
        if (e.outcome() != Outcome.NOT_APPLIED || clock.nanos() - end >= 0) {
          throw e;
        }
      }
      pause(api, conflicts);
    }
  }

  private static PutOption[] options(Optional<KeyValue> old, Condition[] guards) {
    List<PutOption> options = new ArrayList<>(List.of(guards));
    if (old.isEmpty()) {
      options.add(Condition.ifAbsent());
    } else {
      options.add(Condition.ifRevision(old.get().modRevision()));
      old.get().lease().ifPresent(lease -> options.add(PutOption.keepLease()));
      if (!old.get().contentType().equals(KeyJson.TEXT_TYPE)) {
        options.add(PutOption.contentType(old.get().contentType()));
      }
    }
    return options.toArray(PutOption[]::new);
  }

  /** A random pause keeps the competing clients from meeting again. */
  private static void pause(Api api, int conflicts) {
    long limit = PAUSE_MIN << Math.min(conflicts, 7);
    try {
      api.pause(Duration.ofNanos(ThreadLocalRandom.current().nextLong(limit)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The next read reports it.
    }
  }
}
