package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.frontend.request.Base64Text;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.IdempotencyKey;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Sizes;
import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.request.TraceParent;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.http.keys.Conditions;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for the parts of an HTTP request. */
final class ParserFuzzing {
  static final List<String> JSON_SEEDS =
      List.of(
          "{\"a\":\"1m30s\",\"b\":null}",
          "{\"a\":-12.50e1}",
          "{\"a\":\"2GB\"}",
          "{\"a\":[\"x\",\"\\u00e9\"]}",
          "{\"a\":[{\"a\":true}]}",
          "{\"a\":{\"k\":\"v\"},\"b\":\"AP8=\"}");
  static final List<String> QUERY_SEEDS =
      List.of(
          "/v1/kv/a%2Fb?a=12&b",
          "/v1/kv?a=AP8%3D&consistency=stale",
          "http://node/v1/kv/x?min_revision=3&max_staleness=2s&if_revision=4");
  static final List<String> HEADER_SEEDS =
      List.of(
          "\"41\", W/\"7\"",
          "*",
          "backup;token=47",
          "Bearer lockstep_id_secret",
          "text/event-stream;q=0.5, application/*;q=1",
          "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
  static final List<String> DURATION_SEEDS = List.of("1d2h3m4.5s6ms", "0s", "1.5 GiB", "AP8=");

  private static final List<Function<JsonBody, @Nullable Object>> FIELD_READERS =
      List.of(
          json -> json.text("a"),
          json -> json.flag("a"),
          json -> json.number("a", 0, 0),
          json -> json.integer("a"),
          json -> json.size("a", 0),
          json -> json.duration("a", 0),
          json -> json.texts("a", 4),
          json -> json.objects("a", 4),
          json -> json.textMap("a", 4),
          json -> json.bytes("a", "b"));

  private ParserFuzzing() {}

  /** Reads a field as each type. */
  static void json(byte[] input) {
    Bytes body = Bytes.wrap(input);
    if (parse(input, () -> JsonBody.parse(body)) == null) {
      return;
    }
    for (Function<JsonBody, @Nullable Object> reader : FIELD_READERS) {
      JsonBody json = JsonBody.parse(body);
      parse(input, () -> reader.apply(json));
      parse(
          input,
          () -> {
            json.finish();
            return json.normalForm();
          });
    }
  }

  static void query(byte[] input) {
    Target target = parse(input, () -> Target.of(new String(input, ISO_8859_1)));
    if (target == null) {
      return;
    }
    parse(input, () -> target.bytes(0, target.path().length()));
    parse(input, () -> target.text(0, target.path().length()));
    parse(input, () -> target.without("a").encoded());
    Query query = parse(input, () -> Query.parse(target.rawQuery()));
    if (query == null) {
      return;
    }
    parse(input, () -> query.text("a"));
    parse(input, () -> query.base64("a"));
    parse(input, () -> query.flag("a"));
    parse(input, () -> query.revision("a"));
    parse(input, () -> Consistency.of(query));
    parse(input, () -> Conditions.of(null, null, query));
    // A redirect to the leader sends the encoded target, which must mean the same.
    String encoded = parse(input, target::encoded);
    if (encoded != null) {
      assertEquals(query.normalized(), Query.parse(Target.of(encoded).rawQuery()).normalized());
    }
  }

  /** Parses the input as each header. Accepted conditions must work in a command. */
  static void header(byte[] input) {
    String value = new String(input, ISO_8859_1);
    Query none = Query.parse(null);
    delete(parse(input, () -> Conditions.of(value, null, none)), List.of());
    delete(parse(input, () -> Conditions.of(null, value, none)), List.of());
    delete(
        new KeyCondition.Always(), parse(input, () -> GuardHeaders.parse(name -> List.of(value))));
    parse(input, () -> Conditions.matchesIfMatch(value, 41));
    parse(input, () -> Conditions.matchesIfNoneMatch(value, 41));
    parse(input, () -> IdempotencyKey.parse(value));
    parse(input, () -> TraceParent.traceId(List.of(value)));
    parse(input, () -> BearerToken.parse(value));
    parse(input, () -> AcceptHeader.prefersSecond(value, "application/json", "text/event-stream"));
  }

  private static void delete(@Nullable KeyCondition condition, @Nullable List<LockGuard> guards) {
    if (condition != null && guards != null) {
      CheckedApplier.submit(new Command.Delete(Bytes.utf8("a/0"), condition, guards, false));
    }
  }

  /** Parses the input as a duration, a size, base64 and a page cursor. */
  static void duration(byte[] input) {
    String text = new String(input, UTF_8);
    Long millis = parse(input, () -> Durations.millis("a", text));
    assertTrue(millis == null || millis >= 0);
    Long size = Parsing.attempt(input, IllegalArgumentException.class, () -> Sizes.bytes(text));
    assertTrue(size == null || size >= 0);
    Parsing.attempt(input, IllegalArgumentException.class, () -> Base64Text.decode(text));
    Bytes key = Bytes.wrap(input);
    parse(input, () -> PageCursor.keyOf(key));
    assertEquals(key, PageCursor.keyOf(Bytes.utf8(PageCursor.of(key))));
  }

  private static <T> @Nullable T parse(byte[] input, Supplier<T> parser) {
    return Parsing.attempt(input, ProblemException.class, parser::get);
  }
}
