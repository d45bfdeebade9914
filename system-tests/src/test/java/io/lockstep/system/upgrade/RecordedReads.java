package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.system.harness.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Read requests with their responses: a line with the status and the target, then the indented
 * body. A later release may add fields, but must return all recorded ones.
 */
final class RecordedReads {
  private static final String INDENT = "  ";

  /** Fields with a remaining or elapsed time. */
  private static final Set<String> TIMES =
      Set.of(
          "age_ms",
          "ended_ms_ago",
          "expires_in_ms",
          "failed_ms",
          "held_for_ms",
          "held_ms",
          "opens_in_ms",
          "remaining_wait_ms",
          "starts_in_ms",
          "waits_ms");

  /** Fields that count the shards which have stayed long in a state, with that state. */
  private static final Map<String, String> AGED_SHARDS =
      Map.of("long_reserved", "reserved", "overdue", "moving");

  /** How much these times may differ from the recorded ones. */
  private static final long TOLERANCE_MILLIS = 600_000;

  /** Fields of an error that identify the request or the present leader, or hold a text. */
  private static final Set<String> TEXTS = Set.of("type", "title", "detail", "instance", "leader");

  private static final Pattern LARGE_VALUE = Pattern.compile("(?<=\")[^\"]{100000,}");

  private RecordedReads() {}

  /** One request and its answer. */
  private record Read(String target, int status, List<String> body) {}

  /** Sends all requests, and writes the responses to a file. */
  static void record(Client client, List<String> targets, Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String target : targets) {
      Read read = send(client, target, Integer.MAX_VALUE);
      lines.add(read.status() + " " + target);
      read.body().forEach(line -> lines.add(INDENT + line));
    }
    Files.write(file, lines, UTF_8);
  }

  /** Repeats the requests of a file. Returns the differences. */
  static List<String> differences(Client client, List<String> recorded) throws IOException {
    List<String> differences = new ArrayList<>();
    for (int next = 0; next < recorded.size(); ) {
      String head = recorded.get(next++);
      List<String> body = new ArrayList<>();
      while (next < recorded.size() && recorded.get(next).startsWith(INDENT)) {
        body.add(recorded.get(next++).substring(INDENT.length()));
      }
      String target = head.substring(head.indexOf(' ') + 1);
      Read before = new Read(target, Integer.parseInt(head.substring(0, head.indexOf(' '))), body);
      Read now = send(client, target, body.size());
      if (!same(before, now)) {
        differences.add(target + "\n  before: " + text(before) + "\n  now:    " + text(now));
      }
    }
    return differences;
  }

  private static String text(Read read) {
    return read.status() + " " + String.join("\n", read.body());
  }

  private static Read send(Client client, String target, int lines) {
    if (target.startsWith("/v1/watch/")) {
      return new Read(target, 200, shorten(client.lines(target, lines, RecordedReads::upToDate)));
    }
    Http.Answer answer = client.send("GET", target, "");
    return new Read(target, answer.status(), shorten(answer.body().lines().toList()));
  }

  /** Replaces each large value by its length and hash, to keep the files readable. */
  private static List<String> shorten(List<String> lines) {
    return lines.stream()
        .map(line -> LARGE_VALUE.matcher(line).replaceAll(value -> summary(value.group())))
        .toList();
  }

  private static String summary(String value) {
    return value.length() + " characters with the hash " + value.hashCode();
  }

  /** Whether a watch has sent all changes. */
  private static boolean upToDate(String line) {
    return line.contains("\"progress\"") || line.contains("\"synced\"");
  }

  private static boolean same(Read before, Read now) throws IOException {
    if (before.status() != now.status() || before.body().size() != now.body().size()) {
      return false;
    }
    for (int i = 0; i < before.body().size(); i++) {
      String line = before.body().get(i);
      JsonNode expected = Client.JSON.readTree(line);
      if (before.status() >= 400) {
        ((ObjectNode) expected).remove(TEXTS);
      }
      if (!holds(Client.JSON.readTree(now.body().get(i)), expected)) {
        return false;
      }
    }
    return true;
  }

  /** Whether {@code now} contains all of {@code before}. */
  private static boolean holds(JsonNode now, JsonNode before) {
    if (before.isObject()) {
      return before.properties().stream()
          .filter(field -> !hasAged(now, field.getKey()))
          .allMatch(field -> holds(field.getKey(), now.path(field.getKey()), field.getValue()));
    }
    if (before.isArray()) {
      boolean same = now.size() == before.size();
      for (int i = 0; same && i < before.size(); i++) {
        same = holds(now.get(i), before.get(i));
      }
      return same;
    }
    return now.equals(before);
  }

  private static boolean holds(String field, JsonNode now, JsonNode before) {
    if (field.equals("now")) {
      return now.isTextual(); // It shows the clock of the node.
    }
    return TIMES.contains(field) ? near(now, before) : holds(now, before);
  }

  /** Whether the field counts all shards of a state, as it does once they have been in it long. */
  private static boolean hasAged(JsonNode now, String field) {
    String state = AGED_SHARDS.get(field);
    return state != null && now.has(state) && now.get(state).equals(now.get(field));
  }

  private static boolean near(JsonNode now, JsonNode before) {
    return now.isNumber() && Math.abs(now.asLong() - before.asLong()) < TOLERANCE_MILLIS;
  }
}
