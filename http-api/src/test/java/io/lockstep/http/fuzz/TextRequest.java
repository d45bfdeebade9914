package io.lockstep.http.fuzz;

import java.util.List;
import java.util.Locale;

/**
 * An HTTP request as text: a line with method and target, header lines, an empty line, and the
 * body. Each character stands for one byte.
 */
record TextRequest(String method, String target, List<String> headers, String body) {
  /** Accepts any text. */
  static TextRequest parse(String text) {
    String[] headAndBody = text.split("\n\n", 2);
    List<String> lines = List.of(headAndBody[0].split("\n", -1));
    String[] first = lines.getFirst().split(" ", 2);
    return new TextRequest(
        first[0],
        first.length > 1 ? first[1] : "/",
        lines.stream().skip(1).filter(line -> !line.isBlank()).toList(),
        headAndBody.length > 1 ? headAndBody[1] : "");
  }

  boolean hasHeader(String lowerCaseName) {
    return headers.stream()
        .anyMatch(header -> header.toLowerCase(Locale.ROOT).startsWith(lowerCaseName + ":"));
  }

  String text() {
    StringBuilder text = new StringBuilder(method + " " + target + "\n");
    headers.forEach(header -> text.append(header).append('\n'));
    return text + "\n" + body;
  }
}
