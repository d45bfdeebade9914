package io.lockstep.ops.metrics;

import io.lockstep.kv.command.ObjectKind;
import io.lockstep.raft.bytes.Bytes;
import io.micrometer.core.instrument.Tags;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One value for each kind and each prefix of the operator. A name belongs to its longest prefix, or
 * to the empty one.
 */
final class LockSeries<T> {
  private final List<Bytes> longestFirst;
  private final Map<ObjectKind, List<T>> values = new EnumMap<>(ObjectKind.class);

  LockSeries(List<ObjectKind> kinds, List<String> prefixes, Function<Tags, T> create) {
    longestFirst =
        Stream.concat(prefixes.stream(), Stream.of(""))
            .distinct()
            .map(Bytes::utf8)
            .sorted(Comparator.comparingInt(Bytes::length).reversed())
            .toList();
    for (ObjectKind kind : kinds) {
      values.put(
          kind,
          longestFirst.stream()
              .map(prefix -> create.apply(Tags.of("kind", kind.text(), "prefix", prefix.utf8())))
              .toList());
    }
  }

  T of(ObjectKind kind, Bytes name) {
    int index = 0;
    while (!name.startsWith(longestFirst.get(index))) {
      index++;
    }
    return Objects.requireNonNull(values.get(kind)).get(index);
  }
}
