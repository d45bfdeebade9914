package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.lockstep.http.openapi.ApiExamples;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The fuzz target for well-formed requests with unusual values. The input selects a valid request,
 * and then changes of its fields, parameters, headers and name. Changes of single bytes, as in
 * {@link FuzzedNode}, rarely get past the syntax checks.
 */
final class FieldFuzzing {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final int CHANGES_MAX = 4;

  private static final List<String> HEADERS =
      List.of(
          ("Idempotency-Key If-Match If-None-Match If-Lock If-Leader If-Permit If-Claim"
                  + " Content-Type Accept Request-Timeout"
                  + " Last-Event-ID X-Request-Id Range Origin Authorization")
              .split(" "));

  /** JSON values: one for each line of the file, and texts with lengths near the limits. */
  private static final List<String> VALUES =
      Stream.concat(
              RequestSeeds.resource("/fuzz/values.txt").lines(),
              IntStream.of(
                      64, 65, 128, 129, 256, 257, 1_010, 1_024, 1_025, 4_097, 8_192, 8_193, 70_000)
                  .boxed()
                  .flatMap(FieldFuzzing::texts))
          .toList();

  private final ByteBuffer choices;
  private final List<String> parameters = new ArrayList<>();
  private final List<String> fields = new ArrayList<>();
  private final List<String> headers = new ArrayList<>();
  private final TextRequest seed;
  private final JsonNode body;
  private String target;

  private FieldFuzzing(byte[] input) {
    choices = ByteBuffer.wrap(input);
    seed = choose(RequestSeeds.ALL);
    target = seed.target();
    body = parse(seed.body());
    String route = route(target);
    for (ApiExamples.Example example : RequestSeeds.EXAMPLES) {
      if (example.method().equals(seed.method()) && route(example.target()).equals(route)) {
        parameters.addAll(example.parameters());
        fields.addAll(example.fields());
      }
    }
  }

  static void check(byte[] input) {
    FuzzedNode.check(new FieldFuzzing(input).request().text().getBytes(ISO_8859_1));
  }

  /** Each request with one change. */
  static List<byte[]> seeds() {
    return IntStream.range(0, RequestSeeds.ALL.size())
        .mapToObj(i -> new byte[] {(byte) i, 0, 0, 0})
        .toList();
  }

  private static Stream<String> texts(int bytes) {
    String base64 = Base64.getEncoder().encodeToString("k".repeat(bytes).getBytes(UTF_8));
    return Stream.of("k".repeat(bytes), "\u00e9".repeat((bytes + 1) / 2), base64)
        .map(text -> '"' + text + '"');
  }

  /** The target without its name and query. */
  private static String route(String target) {
    return target.replaceFirst("\\?.*", "").replaceFirst("(?<=^/v1/)([^/]+)/[^:]*", "$1/");
  }

  private static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException notJson) {
      return MAPPER.missingNode();
    }
  }

  private TextRequest request() {
    boolean isBodyChanged = false;
    for (int i = 0; i < CHANGES_MAX && choices.hasRemaining(); i++) {
      int kind = choose(8);
      if (kind == 0) {
        headers.add(choose(HEADERS) + ": " + latin1(plain(choose(VALUES))));
      } else if (kind == 1) {
        String name = encoded(choose(VALUES)).replace("$", "\\$");
        target = target.replaceFirst("^(/v1/(watch/)?[^/?]+/)[^:?]*", "$1" + name);
      } else if (body.isObject() && (kind > 2 || parameters.isEmpty())) {
        change(body, kind);
        isBodyChanged = true;
      } else if (!parameters.isEmpty()) {
        target += (target.contains("?") ? "&" : "?") + choose(parameters);
        target += "=" + encoded(choose(VALUES));
      }
    }
    String text = isBodyChanged ? latin1(body.toString()) : seed.body();
    return new TextRequest(seed.method(), target, headers, text);
  }

  /** Changes one object or array in {@code root}. */
  private void change(JsonNode root, int kind) {
    List<JsonNode> containers = new ArrayList<>();
    collect(root, containers);
    JsonNode container = choose(containers);
    if (container instanceof ArrayNode array) {
      if (kind % 2 == 0 || array.isEmpty()) {
        array.addRawValue(new RawValue(choose(VALUES)));
      } else {
        int copies = choose(List.of(1, 15, 63, 127, 255, 256));
        JsonNode first = array.get(0);
        IntStream.range(array.size(), copies + 1).forEach(_ -> array.add(first.deepCopy()));
      }
    } else if (container instanceof ObjectNode object) {
      List<String> names = new ArrayList<>(kind > 5 ? fields : List.of());
      object.fieldNames().forEachRemaining(names::add);
      String name = names.isEmpty() ? "name" : choose(names);
      if (kind == 3) {
        object.remove(name);
      } else {
        object.putRawValue(name, new RawValue(choose(VALUES)));
      }
    }
  }

  private static void collect(JsonNode node, List<JsonNode> containers) {
    if (node.isContainerNode()) {
      containers.add(node);
      node.forEach(child -> collect(child, containers));
    }
  }

  /** A JSON value as the text of a header or parameter. */
  private static String plain(String value) {
    JsonNode json = parse(value);
    return json.isTextual() ? json.asText().replace("\n", " ") : value;
  }

  private static String encoded(String value) {
    return URLEncoder.encode(plain(value), UTF_8).replace("+", "%20").replace("%24L", "$L");
  }

  private static String latin1(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private <T> T choose(List<T> options) {
    return options.get(choose(options.size()));
  }

  private int choose(int count) {
    int choice = nextByte();
    return (count > 256 ? choice + (nextByte() << 8) : choice) % count;
  }

  private int nextByte() {
    return choices.hasRemaining() ? Byte.toUnsignedInt(choices.get()) : 0;
  }
}
