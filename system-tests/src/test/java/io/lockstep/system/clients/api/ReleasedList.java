package io.lockstep.system.clients.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A list of {@code clients/api}, and the rules of that folder's README. */
final class ReleasedList {
  private static final Pattern BREAK = Pattern.compile("BREAK (`[^`]+`) (.+)");

  private final Set<String> lines = new HashSet<>();
  private final Set<String> announced = new HashSet<>();
  private final String changes;

  /** The changes are the newest section of the changelog. */
  ReleasedList(List<String> text, String changes) {
    this.changes = changes;
    for (String line : text) {
      Matcher marked = BREAK.matcher(line);
      if (marked.matches() && changes.contains(marked.group(1))) {
        announced.add(marked.group(2));
      } else {
        lines.add(line);
      }
    }
  }

  static ReleasedList read(String name) throws IOException {
    List<String> text = Files.readAllLines(Path.of("..", "clients", "api", name + ".txt"));
    if (text.isEmpty()) {
      throw new IOException("the released list " + name + " is empty");
    }
    return new ReleasedList(
        text, Files.readString(Path.of("..", "CHANGELOG.md")).split("\n## ", -1)[1]);
  }

  /** Returns the removed and the added lines that break a program, unless they are announced. */
  List<String> breaks(Collection<String> current) {
    Set<String> types = lines.stream().map(ReleasedList::typeOf).collect(Collectors.toSet());
    Stream<String> removed =
        lines.stream()
            .filter(line -> !current.contains(line))
            .filter(line -> !line.contains(JavaApi.ABSTRACT)); // A method may gain a default.
    Stream<String> added =
        current.stream()
            .filter(line -> !lines.contains(line) && !announced.contains(line))
            .filter(line -> types.contains(typeOf(line)) && breaksIfAdded(line));
    return Stream.concat(removed, added).sorted().toList();
  }

  private boolean breaksIfAdded(String line) {
    return line.contains(JavaApi.ABSTRACT)
        || (line.contains(JavaApi.CONSTANT) && !changes.contains(constantOf(line)));
  }

  private static String typeOf(String line) {
    return line.split(": ", 2)[0];
  }

  private static String constantOf(String line) {
    String type = typeOf(line).replaceFirst(".*\\.", "").replace('$', '.');
    return "`" + type + "." + line.substring(line.lastIndexOf(' ') + 1) + "`";
  }
}
