package io.lockstep.system.clients.endings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A line of the table of endings. The name of a form begins with the kind of its grant. */
record Row(String client, String form, String ending, List<String> results) {
  static final String OVERLAP = "DURING THE WORK";
  static final String DONE = "done";
  static final String NONE = "-";

  private static final int COLUMNS = 8;

  static List<Row> read(Path file) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        List<String> cells = Pattern.compile(" *\\| *").splitAsStream(line).toList();
        assertEquals(COLUMNS, cells.size(), line);
        rows.add(new Row(cells.get(0), cells.get(1), cells.get(2), cells.subList(3, COLUMNS)));
      }
    }
    return rows;
  }

  String key() {
    return "%-7s | %-17s | %-9s".formatted(client, form, ending);
  }

  String kind() {
    return form.replaceFirst("\\..*", "");
  }

  boolean cutsLink() {
    return ending.equals("cut") || ending.equals("exit");
  }

  /** Whether the results are wrong, whatever the table says. */
  boolean isUnsafe() {
    return results.contains(OVERLAP) || (results.contains(DONE) && !ending.equals("return"));
  }

  @Override
  public String toString() {
    return key() + " | " + String.join(" | ", results);
  }
}
