package io.lockstep.system.server.overload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of {@code base-requests.txt}, which explains the fields.
 *
 * @param operation the id in the OpenAPI document, or {@link #ETCD}
 * @param status the status of the first attempt; 0 if the request waits for another client
 */
record BaseRequest(
    String operation, int status, Use use, String method, String target, String body) {
  static final String ETCD = "etcd";

  private static final Path FILE = Path.of("src/test/resources/base-requests.txt");
  private static final Pattern LINE =
      Pattern.compile("(\\w+) (\\d+) (?:(once|pairs) )?([A-Z]+) (\\S+) ?(.*)");
  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");

  /** When the test sends a request. */
  enum Use {
    REPEATED,
    ONCE,
    PAIRS
  }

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
        parts.group(3) == null
            ? Use.REPEATED
            : Use.valueOf(parts.group(3).toUpperCase(Locale.ROOT)),
        parts.group(4),
        parts.group(5),
        parts.group(6));
  }

  /** This request with the values of its variables. */
  BaseRequest with(Map<String, String> values) {
    return new BaseRequest(
        operation, status, use, method, fill(target, values), fill(body, values));
  }

  private static String fill(String text, Map<String, String> values) {
    return VARIABLE
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(values.get(found.group(1))));
  }

  /** The request without a change. Its variables must have their values. */
  Variant plain() {
    Variant request = Variant.of(method, target, TargetVariants.encodeBase64(body));
    return needsIdempotencyKey()
        ? request.withHeader(Variant.UNCHANGED, false, "Idempotency-Key: " + UUID.randomUUID())
        : request;
  }

  /** A forced release of all holders needs one. */
  boolean needsIdempotencyKey() {
    return target.contains("?force") && !target.matches(".*&(token|lease)=.*");
  }

  ApiSchemas.Operation schema() {
    return isEtcd() ? ApiSchemas.UNDESCRIBED : ApiSchemas.operations().get(operation);
  }

  boolean once() {
    return use == Use.ONCE;
  }

  boolean isForEachShape() {
    return use == Use.PAIRS;
  }

  /** Whether the request surely writes nothing. */
  boolean isRead() {
    return method.equals("GET") || target.matches("/v./(watch|kv/range)");
  }

  boolean mayWait() {
    return target.matches("/v3/(lock/lock|election/campaign)");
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
