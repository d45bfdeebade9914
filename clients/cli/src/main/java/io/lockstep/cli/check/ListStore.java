package io.lockstep.cli.check;

import io.lockstep.linearizability.ListTransaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the lists of a {@link ListWorkload} in a cluster. Each request has one attempt. */
public interface ListStore {
  /** The keys in each folder. */
  List<String> KEYS = List.of("a", "b", "c", "d", "e");

  /** Reads at least these keys, in one state. Returns their texts; null if a request fails. */
  @Nullable Map<String, String> read(String folder, List<String> keys);

  /** Applies the appends if all lists that {@code planned} has read are unchanged. */
  ListTransaction.Outcome write(String folder, ListTransaction planned);

  /** The text of a list. That of a missing key is empty. */
  static String textOf(List<Long> list) {
    return list.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  /** Damaged text gives -1, which no transaction appends. */
  static List<Long> listOf(String text) {
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(" ", -1))
            .map(word -> word.matches("[0-9]{1,18}") ? Long.parseLong(word) : -1)
            .toList();
  }

  /** The texts of these keys before the first write, in a map that the caller may change. */
  static Map<String, String> missing(List<String> keys) {
    Map<String, String> texts = new TreeMap<>();
    keys.forEach(key -> texts.put(key, ""));
    return texts;
  }
}
