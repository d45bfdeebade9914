package io.lockstep.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Sends a sequence of requests to etcd or Lockstep, and normalizes the responses for comparison.
 * Revisions become relative to the start of the sequence, and lease ids to its first lease. Keys
 * lose the prefix of the sequence.
 */
final class EtcdSide {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Set<String> RESPONSE_REVISIONS =
      Set.of("revision", "create_revision", "mod_revision", "compact_revision", "rev");
  private static final Set<String> IDENTITIES = Set.of("cluster_id", "member_id", "raft_term");
  private static final Set<String> REQUEST_REVISIONS =
      Set.of(
          "revision",
          "create_revision",
          "mod_revision",
          "min_mod_revision",
          "max_mod_revision",
          "min_create_revision",
          "max_create_revision",
          "start_revision",
          "rev",
          "createRevision",
          "modRevision",
          "minModRevision",
          "maxCreateRevision",
          "startRevision");

  /**
   * Requests for information about the server. Both servers return the same fields, but with
   * different values.
   */
  private static final Set<String> SERVER_INFORMATION =
      Set.of(
          "/v3/cluster/member/list",
          "/v3/maintenance/status",
          "/v3/maintenance/hash",
          "/v3/maintenance/hashkv");

  private static final String MEMBERSHIP_CHANGE = "/v3/cluster/member/(add|remove|promote|update)";

  private static final int REFUSED = 429;

  private final RawHttpClient http;
  private long base;
  private String prefix = "";
  private long firstLease;

  EtcdSide(RawHttpClient http) {
    this.http = http;
  }

  /** Begins a sequence with an empty state. Each number can be used once per server. */
  void begin(long number) throws IOException {
    JsonNode response = MAPPER.readTree(post("/v3/kv/range", "{\"key\":\"AA==\"}").body());
    base = response.path("header").path("revision").asLong();
    prefix = "s" + number + "/";
    firstLease = firstLease(number);
  }

  /** Returns the base of the lease ids in a sequence. */
  static long firstLease(long number) {
    return 1_000_000 + number * 1_000;
  }

  /** Ends the sequence's leases and removes its keys. */
  void end() throws IOException {
    JsonNode leases = MAPPER.readTree(post("/v3/lease/leases", "").body());
    for (JsonNode lease : leases.path("leases")) {
      post("/v3/lease/revoke", "{\"ID\":\"" + lease.path("ID").asText() + "\"}");
    }
    post("/v3/kv/deleterange", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
  }

  private Response post(String path, String body) throws IOException {
    return http.post(path, body);
  }

  /**
   * Sends a request, and returns the response with revisions, leases and keys relative to the
   * sequence.
   */
  String call(EtcdRequest request) throws IOException {
    String body = request.raw() ? request.body() : absolute(request.body());
    Response response = post(request.path(), body);
    while (response.status() == REFUSED) {
      // The request had no effect, so it is repeated, as a client would do. On a busy machine a
      // leader may stall.
      response = post(request.path(), body);
    }
    if (request.path().matches(MEMBERSHIP_CHANGE)) {
      awaitMembershipChangeEnd();
    }
    StringBuilder text = new StringBuilder().append(response.status());
    for (JsonNode message : messages(response)) {
      text.append(' ').append(comparable(request, message));
    }
    return text.toString();
  }

  /**
   * etcd responds to a membership change before its Raft module counts the entry as applied. Until
   * then it drops the next change and never responds to it. A later write commits only after that
   * point; this one changes no key and no revision.
   */
  private void awaitMembershipChangeEnd() throws IOException {
    post("/v3/kv/deleterange", "{\"key\":\"" + base64("absent") + "\"}");
  }

  /**
   * Returns the messages about the watch itself, and then the changes from {@code revision} on, one
   * per line. Puts and deletes a marker key to detect the end of the changes.
   */
  String changesFrom(long revision, EtcdWatchAsked watch) throws IOException {
    String marker = "{\"key\":\"" + watch.marker() + "\"}";
    String put = call(new EtcdRequest("/v3/kv/put", marker));
    String removed = call(new EtcdRequest("/v3/kv/deleterange", marker));
    long end = EtcdDifferentialTest.revisionIn(watch.reportsDeletions() ? removed : put);
    String last = "\"mod_revision\":\"" + end + "\"";
    StringBuilder changes = new StringBuilder();
    try (RawHttpClient.Connection connection = http.connect()) {
      byte[] body = absolute(watch.body(revision)).getBytes(StandardCharsets.UTF_8);
      connection.send("POST", "/v3/watch", body);
      connection.head();
      while (changes.indexOf(last) < 0 && changes.indexOf("compact_revision") < 0) {
        JsonNode result = relative(MAPPER.readTree(connection.chunk()).path("result"), "");
        JsonNode events = result.path("events");
        if (events.isMissingNode()) {
          changes.append(result).append('\n');
        }
        events.forEach(event -> changes.append(event).append('\n'));
      }
    }
    return changes.toString();
  }

  private String comparable(EtcdRequest request, JsonNode message) {
    if (request.raw()) {
      return message.path("code").toString();
    }
    boolean information = SERVER_INFORMATION.contains(request.path());
    return information && message.has("header") ? shape(message) : relative(message, "").toString();
  }

  /** Returns the fields of a message without their values, and without the fields of etcd 3.6. */
  private static String shape(JsonNode message) {
    return message
        .toString()
        .replaceAll(",\"(dbSizeQuota|hash_revision)\":\"\\d+\"", "")
        .replaceAll("\"http:[^\"]*\"", "\"URL\"")
        .replaceAll(":(\"[^\"]*\"|\\d+)", "");
  }

  private static List<JsonNode> messages(Response response) throws IOException {
    List<JsonNode> messages = new ArrayList<>();
    if (response.text().startsWith("{")) {
      try (var nodes = MAPPER.readerFor(JsonNode.class).<JsonNode>readValues(response.body())) {
        nodes.forEachRemaining(messages::add);
      }
    }
    return messages;
  }

  /** Returns the request with this server's revisions, leases and keys. */
  String absolute(String body) throws IOException {
    return absolute(MAPPER.readTree(body), "").toString();
  }

  private JsonNode absolute(JsonNode node, String name) {
    if (node instanceof ObjectNode object) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      object.properties().forEach(p -> copy.set(p.getKey(), absolute(p.getValue(), p.getKey())));
      return copy;
    }
    if (node instanceof ArrayNode array) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      array.forEach(element -> copy.add(absolute(element, name)));
      return copy;
    }
    return switch (name) {
      case "key", "range_end", "rangeEnd", "name" -> TextNode.valueOf(keyBytes(node.asText()));
      case "value" -> TextNode.valueOf(base64(node.asText()));
      case "lease", "ID" -> number(node.asLong() == 0 ? 0 : firstLease + node.asLong());
      default ->
          REQUEST_REVISIONS.contains(name) && node.asLong() != 0
              ? number(base + node.asLong())
              : node;
    };
  }

  /**
   * Encodes a key. {@code 0} stands for the zero byte: the lowest key, or as a range end, no upper
   * bound.
   */
  private String keyBytes(String key) {
    return key.isEmpty() ? "" : base64(key.equals("0") ? "\0" : prefix + key);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static JsonNode number(long value) {
    return TextNode.valueOf(Long.toString(value));
  }

  private JsonNode relative(JsonNode node, String name) {
    if (node instanceof ObjectNode object) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      new TreeSet<>(names(object))
          .stream()
              .filter(field -> !IDENTITIES.contains(field))
              .forEach(field -> copy.set(field, field(object, field)));
      return copy;
    }
    if (node instanceof ArrayNode array) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      array.forEach(element -> copy.add(relative(element, name)));
      return copy;
    }
    return switch (name) {
      case "key", "keys", "name" -> TextNode.valueOf(relativeKey(node.asText()));
      case "lease", "ID" -> number(node.asLong() - firstLease);
      default -> RESPONSE_REVISIONS.contains(name) ? number(node.asLong() - base) : node;
    };
  }

  private JsonNode field(ObjectNode object, String field) {
    JsonNode value = object.get(field);
    // The remaining time of a lease depends on the time of the request.
    if (field.equals("TTL") && object.has("grantedTTL")) {
      return TextNode.valueOf("some");
    }
    JsonNode comparable = relative(value, field);
    if ((field.equals("leases") || field.equals("keys")) && comparable instanceof ArrayNode array) {
      List<JsonNode> items = new ArrayList<>();
      array.forEach(items::add);
      items.sort((first, second) -> first.toString().compareTo(second.toString()));
      ArrayNode sorted = JsonNodeFactory.instance.arrayNode();
      items.forEach(sorted::add);
      return sorted;
    }
    return comparable;
  }

  private static List<String> names(ObjectNode object) {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  private String relativeKey(String base64) {
    String key = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    return key.startsWith(prefix) ? key.substring(prefix.length()) : key;
  }
}
