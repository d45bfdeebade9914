package io.lockstep.system.server.overload;

import static io.lockstep.system.server.overload.Variant.NAME_BYTES_MAX;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.TreeLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives requests in which one parameter of the path, the query or the headers is extreme. */
final class TargetVariants {
  /** Leaves room for the rest of the headers, which have 16 KiB. */
  private static final int TEXT_BYTES_MAX = 15_000;

  private static final String BASE64 = "b64:";

  /** These would only make the request wait, or are set by the test's client. */
  private static final Set<String> LEFT_OUT = Set.of("min_revision", "since", "Request-Timeout");

  private final Variant base;
  private final List<Variant> variants = new ArrayList<>();

  private TargetVariants(Variant base) {
    this.base = base;
  }

  static List<Variant> of(Variant base, ApiSchemas.Operation operation) {
    TargetVariants all = new TargetVariants(base);
    for (JsonNode reference : operation.node().path("parameters")) {
      JsonNode parameter = ApiSchemas.resolve(reference);
      String name = parameter.path("name").asText();
      JsonNode schema = ApiSchemas.resolve(parameter.path("schema"));
      switch (LEFT_OUT.contains(name) ? "" : parameter.path("in").asText()) {
        case "path" -> all.path(operation.path(), name);
        case "query" -> all.query(name, schema);
        case "header" -> all.header(name, schema);
        default -> {}
      }
    }
    // The node closes the connection after such a head, and the write of a large body would fail.
    Variant head = base.body().length > TEXT_BYTES_MAX ? base.withBody("", false, "{}") : base;
    all.variants.add(head.withTarget("long target", true, base.target() + "x".repeat(40 << 10)));
    all.variants.add(head.withHeader("long headers", true, "Padding: " + "x".repeat(16 << 10)));
    return all.variants;
  }

  /** Replaces each {@code b64:TEXT} with the base64 of the text. */
  static String encodeBase64(String text) {
    StringBuilder encoded = new StringBuilder();
    int end = 0;
    for (int start = text.indexOf(BASE64); start >= 0; start = text.indexOf(BASE64, end)) {
      encoded.append(text.substring(end, start));
      end = indexOrEnd(text, '&', start, indexOrEnd(text, '"', start, text.length()));
      byte[] plain = text.substring(start + BASE64.length(), end).getBytes(StandardCharsets.UTF_8);
      encoded.append(Base64.getUrlEncoder().withoutPadding().encodeToString(plain));
    }
    return encoded.append(text.substring(end)).toString();
  }

  private static int indexOrEnd(String text, char wanted, int start, int end) {
    int index = text.indexOf(wanted, start, end);
    return index < 0 ? end : index;
  }

  private void path(String template, String name) {
    String start = template.substring(0, template.indexOf('{'));
    String end = base.target().substring(start.length()).replaceFirst("^[^:?]*", "");
    boolean isKey = name.equals("key") || start.equals("/v1/revert/");
    int ofName = isKey ? Variant.KEY_BYTES_MAX : NAME_BYTES_MAX;
    int max = name.equals("path") ? TreeLimits.PATH_BYTES_MAX : ofName;
    for (int length : List.of(max, max + 1, TEXT_BYTES_MAX)) {
      String target = start + "x".repeat(length) + end;
      variants.add(base.withTarget(name + " of " + length, length > max, target));
    }
  }

  private void query(String name, JsonNode schema) {
    if (schema.has("enum")) {
      schema
          .get("enum")
          .valueStream()
          .map(JsonNode::asText)
          .filter(value -> !Set.of("", "1", "false").contains(value))
          .forEach(value -> query(name, value, value, false));
    } else if (schema.has("maximum")) {
      long max = schema.get("maximum").asLong();
      query(name, Long.toString(max), Long.toString(max), false);
      query(name, Long.toString(max + 1), Long.toString(max + 1), true);
    } else {
      String start = name.endsWith("_b64") ? "b64:" : "";
      query(name, "2^53 - 1", start + ((1L << 53) - 1), false);
      int max = start.isEmpty() ? NAME_BYTES_MAX : Variant.KEY_BYTES_MAX;
      for (int length : List.of(max, max + 1, TEXT_BYTES_MAX * 3 / 4)) {
        boolean past = name.equals("key_b64") && length > max;
        query(name, length + " bytes", start + "x".repeat(length), past);
      }
    }
  }

  private void query(String name, String description, String value, boolean past) {
    String target = withParameter(base.target(), name, value);
    variants.add(base.withTarget("?" + name + " " + description, past, target));
  }

  /** Adds a parameter to the query of a target, or replaces its value. */
  static String withParameter(String target, String name, String value) {
    String pair = name + "=" + value;
    Matcher present = Pattern.compile("(?<=[?&])" + name + "(=[^&]*)?(?=&|$)").matcher(target);
    return present.find()
        ? present.replaceFirst(pair)
        : target + (target.contains("?") ? "&" : "?") + pair;
  }

  private void header(String name, JsonNode schema) {
    int length = schema.path("maxLength").asInt(TEXT_BYTES_MAX);
    String longest = name + ": \"" + "x".repeat(length - 2) + '"';
    variants.add(base.withHeader("longest " + name, false, longest));
    if (List.of("If-Lock", "If-Leader", "If-Permit", "If-Claim", "If-Shard").contains(name)) {
      for (int count : List.of(16, 17)) {
        String guards = String.join(", ", Collections.nCopies(count, "readers;token=1"));
        variants.add(base.withHeader(count + " guards", count > 16, name + ": " + guards));
      }
    }
  }
}
