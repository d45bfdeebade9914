package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Json;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes the responses of a node behind a proxy that hides the headers {@code Lockstep-*}. It
 * looks for something that the route's response must have, and a proxy's own response lacks.
 */
final class UnmarkedResponses {
  /** Most responses have one of these numbers. */
  private static final List<String> USUAL_NUMBERS = List.of("revision", "mod_revision", "ttl_ms");

  /** The fields of the other responses in JSON. */
  private static final List<Shape> SHAPES =
      List.of(
          shape("GET /.well-known/jwks.json", "keys"),
          shape("(GET|POST) /v1/auth", "mode=off|observe|enforce"),
          shape("POST /v1/backup-schedules/.+:claim", "state=claimed|running|done", "time_ms=\\d+"),
          shape("POST /v1/backup-schedules/.+:report", "recorded=true|false"),
          shape("DELETE /v1/backup-schedules/.+", "deleted=\\d+"),
          shape("(POST|DELETE) /v1/cluster(/members.*|:configure)", "index=\\d+", "members"),
          shape("POST /v1/cluster:transfer-leadership", "leader"),
          shape("POST /v1/cluster:upgrade", "level=\\d+"),
          shape("GET /v1/diagnostics", "settings", "log", "threads"),
          shape("(GET|POST) /v1/fences/.+", "token=\\d+"),
          shape("POST /v1/ids/.+:next", "first=\\d+", "last=\\d+"),
          shape("(GET|POST) /v1/latches/.+", "open", "arrived", "parties"),
          shape("GET /v1/once/.+", "state=free|running|done"),
          shape("POST /v1/once/.+:done", "state=done", "token=\\d+"),
          shape("POST /v1/once/.+:reopen", "state=free"),
          shape("GET /v1/problems", "problems"),
          shape("GET /v1/problems/.+", "code", "title", "meaning"),
          shape("GET /v1/roles", "roles"),
          shape("(GET|PUT) /v1/roles/.+", "role", "permissions"),
          shape("GET /v1/shards/.+", "count=\\d+", "worker_count=\\d+"),
          shape("POST /v1/shards/.+:drain", "owned=\\d+"),
          shape("POST /v1/shards/.+:give-back", "moving=\\d+"),
          shape("POST /v1/shards/.+:release", "released=\\d+"),
          shape("POST /v1/shards/.+:remove", "worker", "expires_in_ms=\\d+"),
          shape("POST /v1/shards/.+:resize", "count=\\d+"),
          shape("POST /v1/shards/.+:sign", "grant"),
          shape("GET /v1/users", "users", "more"),
          shape("(GET|PUT) /v1/users/.+", "user", "roles"),
          shape("POST /v1/users/.+:issue", "id", "token"),
          shape("GET /v1/jobs/.+", "kind=once|lock", "runs"),
          shape("POST /v1/jobs/.+:(pause|resume)", "paused=true|false"),
          shape("POST /v1/jobs/.+:fail", "state=failed"),
          shape("GET /readyz", "status=ok", "checks"),
          shape("DELETE /v1/(jobs|latches|once|roles|shards|users|worker-ids)/.+", "deleted=\\d+"));

  /** A proxy's own response can have the same body as these. They change nothing. */
  private static final String PAGES = "GET /(docs.*|openapi.json|livez|readyz)?";

  /** Proxies have codes for 404 too, so only these count. */
  private static final String NOT_FOUND =
      "(key|lease|latch|name|group|worker|node|session|member|request|ticket|candidate)-not-found"
          + "|election-vacant|no-such-route|unknown-verb";

  private static final String KEYS = "GET /v1/kv(/.*)?";
  private static final String POLLS = KEYS + "|GET /v1/elections/.+";
  private static final String WATCH = "(GET|POST) /v1/watch(/.*)?";
  private static final String BACKUP = "GET /v1/backup";
  private static final Pattern STREAM = Pattern.compile("application/x-ndjson|text/event-stream");

  /**
   * The body of a successful response.
   *
   * @param route matches the method and the path
   * @param fields each is a name, or a name and a pattern for its value: {@code name=pattern}
   */
  private record Shape(Pattern route, List<String> fields) {}

  private UnmarkedResponses() {}

  private static Shape shape(String route, String... fields) {
    return new Shape(Pattern.compile(route), List.of(fields));
  }

  static boolean isSuccess(Request request, Response response) {
    String route = request.route();
    Json body = response.objectOrEmpty();
    return USUAL_NUMBERS.stream().anyMatch(name -> body.get(name).isNumber())
        || SHAPES.stream().anyMatch(shape -> fits(shape, route, body))
        || hasHeadOfSuccess(request, response.head)
        || (route.equals("GET /metrics") && hasMetrics(response));
  }

  /** A node always sends the outcome. A test's mock may send only the code. */
  static boolean isProblem(int status, Json problem) {
    String code = problem.text("code");
    return problem.get("outcome").isText()
        || switch (status) {
          case 404 -> code.matches(NOT_FOUND);
          case 409, 422 -> code.matches("(?!.*-not-found)[a-z]+(-[a-z]+){1,9}");
          case 410 -> code.matches("lease-expired|ticket-ended|compacted|cluster-mismatch");
          case 412 -> code.matches("revision-mismatch|key-exists|key-missing|stale-token");
          case 423 -> code.matches("lock-held|period-running");
          default -> false;
        };
  }

  /** The caller reads the body, so only the headers can tell. */
  static boolean isStream(Request request, ResponseStream head) {
    return hasHeadOfSuccess(request, head)
        || (hasRequestId(head) && !request.route().matches(WATCH + "|" + BACKUP));
  }

  /** A node sends 304 and 307 only to a request that asks for them. */
  static boolean isRedirection(Request request, ResponseStream head) {
    return head.status() == 304
        ? request.route().matches(KEYS) && hasRevisionAsEtag(head)
        : request.hasParameter("redirect") && hasRequestId(head);
  }

  private static boolean hasHeadOfSuccess(Request request, ResponseStream head) {
    String route = request.route();
    String type = head.header("Content-Type").orElse("");
    boolean binary = type.startsWith("application/octet-stream");
    if (STREAM.matcher(type).lookingAt()) {
      return request.method.equals("GET") || route.matches(WATCH);
    } else if (head.status() == 204 && route.matches(POLLS)) {
      return request.hasParameter("since") && (type.isEmpty() || hasRequestId(head));
    } else if (route.matches(KEYS)) {
      return request.hasParameter("raw") && (binary || hasRevisionAsEtag(head));
    } else if (route.equals(BACKUP)) {
      return binary
          || head.header("Content-Disposition").orElse("").contains("filename=\"lockstep-");
    }
    return route.matches(PAGES) && hasRequestId(head);
  }

  private static boolean fits(Shape shape, String route, Json body) {
    return shape.route().matcher(route).matches()
        && shape.fields().stream().allMatch(field -> has(body, field));
  }

  private static boolean has(Json body, String field) {
    String[] nameAndPattern = field.split("=", 2);
    Json value = body.fields().get(nameAndPattern[0]);
    return value != null
        && (nameAndPattern.length == 1 || value.asText().matches(nameAndPattern[1]));
  }

  private static boolean hasMetrics(Response response) {
    return new String(response.body(), UTF_8).contains("# TYPE lockstep_");
  }

  private static boolean hasRequestId(ResponseStream head) {
    return head.header("Request-Id").isPresent();
  }

  /** A proxy may make the tag weak. */
  private static boolean hasRevisionAsEtag(ResponseStream head) {
    return head.header("ETag").orElse("").matches("(W/)?\"\\d+\"");
  }
}
