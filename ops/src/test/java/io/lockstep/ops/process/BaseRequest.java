package io.lockstep.ops.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of {@code base-requests.txt}, which explains the fields.
 *
 * @param operation the id in the OpenAPI document, or {@link #ETCD}
 * @param status the status of the first attempt; 0 if the request waits for another client
 */
record BaseRequest(
    String operation, int status, boolean once, String method, String target, String body) {
  static final String ETCD = "etcd";

  private static final Path FILE = Path.of("src/test/resources/base-requests.txt");
  private static final Pattern LINE =
      Pattern.compile("(\\w+) (\\d+) (once )?([A-Z]+) (\\S+) ?(.*)");
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

  static List<BaseRequest> all() throws IOException {
    return Files.readString(FILE)
        .replaceAll("\\R +", " ")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(BaseRequest::parse)
        .toList();
  }

  private static BaseRequest parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new AssertionError("not a request: " + line);
    }
    return new BaseRequest(
        parts.group(1),
        Integer.parseInt(parts.group(2)),
        parts.group(3) != null,
        parts.group(4),
        parts.group(5),
        parts.group(6));
  }

  /** This request with the values of its variables. */
  BaseRequest with(Map<String, String> values) {
    return new BaseRequest(
        operation, status, once, method, fill(target, values), fill(body, values));
  }

  private static String fill(String text, Map<String, String> values) {
    return VARIABLE.matcher(text).replaceAll(found -> values.get(found.group(1)));
  }

  boolean isEtcd() {
    return operation.equals(ETCD);
  }

  @Override
  public String toString() {
    String line = method + " " + target + " " + body;
    return line.length() <= 130 ? line : line.substring(0, 130) + "...";
  }
}
