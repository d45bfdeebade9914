package io.lockstep.http.openapi;

import io.lockstep.http.openapi.Description.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes one kind of list, such as the parameters, for each operation of the reference page. A long
 * meaning stands once: later operations link to the first one that has it.
 */
final class ItemList {
  /** Meanings with fewer characters in all are repeated, which is easier to read than a link. */
  private static final int LINKED_CHARS_MIN = 60;

  /** A name without the fields around it, and its meaning. */
  private record Item(String name, String meaning) {
    static Item of(String path, String meaning) {
      return new Item(path.replaceFirst("`.*\\.", "`"), meaning);
    }
  }

  private final Map<Item, Operation> explainedIn = new HashMap<>();

  /**
   * Returns the items of an operation. Names with the same meaning share an item.
   *
   * @param meanings the meaning of each name, both in Markdown
   */
  List<String> items(Operation operation, Map<String, String> meanings) {
    Map<Operation, Integer> repeatedChars = new HashMap<>();
    meanings.forEach((name, meaning) ->
        repeatedChars.merge(firstWith(name, meaning, operation), meaning.length(), Integer::sum));
    Map<String, List<String>> names = new LinkedHashMap<>();
    meanings.forEach((name, meaning) -> {
      Operation first = firstWith(name, meaning, operation);
      boolean linked =
          !first.equals(operation) && repeatedChars.getOrDefault(first, 0) >= LINKED_CHARS_MIN;
      String text = linked ? "As in " + link(first) + "." : meaning;
      names.computeIfAbsent(text, _ -> new ArrayList<>()).add(name);
    });
    return names.entrySet().stream()
        .map(item -> String.join(", ", item.getValue()) + ": " + item.getKey())
        .toList();
  }

  private Operation firstWith(String name, String meaning, Operation current) {
    return explainedIn.computeIfAbsent(Item.of(name, meaning), _ -> current);
  }

  private static String link(Operation operation) {
    String anchor = operation.toString().toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "");
    return "[`" + operation + "`](#" + anchor.replace(' ', '-') + ")";
  }
}
