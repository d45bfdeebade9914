package io.lockstep.frontend.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.LockGuard;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Targets, parameters, durations, guards and idempotency keys. */
class ParsingTest {
  private static void assertRejected(ProblemCode code, Executable parsing) {
    ProblemException rejected = assertThrows(ProblemException.class, parsing);
    assertEquals(code, rejected.problem().code(), rejected.getMessage());
  }

  @Test
  void targetIsSplitButNotNormalized() {
    Target target = Target.of("/v1/kv//a/../b/?x=1?2");
    assertEquals("/v1/kv//a/../b/", target.path());
    assertEquals("x=1?2", target.rawQuery());
    assertEquals("/a/../b/", rest(target, "/v1/kv/".length()).text());
    assertNull(Target.of("/a").rawQuery());
    assertEquals("/p", Target.of("http://host:80/p?q").path());
    assertRejected(ProblemCode.BAD_TARGET, () -> Target.of("*"));
    assertRejected(ProblemCode.BAD_TARGET, () -> Target.of("host:80"));
    assertRejected(ProblemCode.BAD_TARGET, () -> Target.of("http://host"));
  }

  @Test
  void everyKeyCanBeEncodedInATarget() {
    long seed = 5;
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      byte[] key = new byte[random.nextInt(40)];
      random.nextBytes(key);
      StringBuilder encoded = new StringBuilder("/");
      for (byte b : key) {
        boolean plain = b > 0x20 && b < 0x7f && b != '%' && b != '#' && b != '?';
        if (plain && random.nextBoolean()) {
          encoded.append((char) b);
        } else {
          String hex = "%%%02x".formatted(b & 0xff);
          encoded.append(random.nextBoolean() ? hex : hex.toUpperCase(java.util.Locale.ROOT));
        }
      }
      byte[] decoded = rest(Target.of(encoded.toString()), 1).bytes().toArray();
      assertArrayEquals(key, decoded, "seed " + seed + ", " + encoded);
    }
  }

  @Test
  void pathIsDecodedOnceAndKeepsPlus() {
    assertEquals("a%2Fb", rest(Target.of("/a%252Fb"), 1).text());
    assertEquals("a+b", rest(Target.of("/a+b"), 1).text());
    assertEquals(
        "\u00e9", rest(Target.of("/\u00c3\u00a9"), 1).text(), "raw bytes of UTF-8 are accepted");
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/%"), 1).text());
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/%f"), 1).text());
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/%+1"), 1).text());
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/%\uff11\uff11"), 1).text());
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/a\u0001"), 1).text());
    assertRejected(ProblemCode.BAD_TARGET, () -> rest(Target.of("/%c3%28"), 1).text());
  }

  @Test
  void plusInAQueryIsABlank() {
    Query query = Query.parse("a+b=c+d%2Be&b64=-_+/%0A");
    assertEquals("c d+e", query.text("a b"));
    assertArrayEquals(
        new byte[] {(byte) 0xfb, (byte) 0xff, (byte) 0xbf}, query.base64("b64").toArray());
    assertEquals("/p?c", Target.of("/p?a+b=1&c").without("a b").encoded());
  }

  @Test
  void everyKeyHasItsOwnCursor() {
    long seed = 23;
    Random random = new Random(seed);
    List<String> odd = List.of("", "-b64-", "-b64-YSBi", "-b64-LWI2NC1ZU0Jp", "a b", "a+b", "a/b");
    for (String key : odd) {
      assertEquals(key, PageCursor.keyOf(Bytes.utf8(PageCursor.of(Bytes.utf8(key)))).utf8());
    }
    for (int i = 0; i < 2_000; i++) {
      byte[] key = new byte[random.nextInt(12)];
      random.nextBytes(key);
      String cursor = PageCursor.of(Bytes.wrap(key.clone()));
      assertTrue(cursor.matches("[A-Za-z0-9._~/:@,-]*"), cursor);
      assertArrayEquals(key, PageCursor.keyOf(Bytes.utf8(cursor)).toArray(), "seed " + seed);
    }
    for (String text : new String[] {"a b", "-b64-*", "-b64-YQ", "-b64-YSBi==", "-b64"}) {
      assertEquals(text, PageCursor.keyOf(Bytes.utf8(text)).utf8(), "a key that the client chose");
    }
  }

  @Test
  void flagAcceptsTheUsualSpellingsOfABoolean() {
    for (String on : new String[] {"f", "f=", "f=true", "f=True", "f=1"}) {
      assertTrue(Query.parse(on).flag("f"), on);
    }
    for (String off : new String[] {"", "f=false", "f=False", "f=0"}) {
      assertFalse(Query.parse(off).flag("f"), off);
    }
    assertRejected(ProblemCode.BAD_PARAMETER, () -> Query.parse("f=app/").flag("f"));
  }

  @Test
  void parametersAreReadByName() {
    Query query = Query.parse("a=1&flag&empty=&b%3D=x%26y&n=42");
    assertTrue(query.has("a"));
    assertEquals("1", query.text("a"));
    assertTrue(query.flag("flag"));
    assertTrue(query.flag("empty"));
    assertFalse(query.flag("absent"));
    assertEquals("x&y", query.text("b="));
    assertRejected(ProblemCode.UNKNOWN_PARAMETER, query::finish);
    assertEquals(42, query.revision("n"));
    query.finish();
    assertEquals(7, query.number("absent", 0, 9, 7));
    assertRejected(ProblemCode.DUPLICATE_PARAMETER, () -> Query.parse("a=1&%61=2"));
    assertRejected(ProblemCode.BAD_TARGET, () -> Query.parse("a&".repeat(1) + many()));
    for (String bad : new String[] {"n=", "n=-1", "n=+1", "n=01", "n=1.0", "n=0x1", "n=9e9"}) {
      assertRejected(ProblemCode.BAD_PARAMETER, () -> Query.parse(bad).revision("n"));
    }
  }

  private static String many() {
    StringBuilder many = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      many.append("p").append(i).append("=1&");
    }
    return many.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "0s, 0",
    "500ms, 500",
    "15s, 15000",
    "015s, 15000",
    "2m, 120000",
    "1h, 3600000",
    "1d, 86400000",
    "1.5s, 1500",
    "7.5s, 7500",
    "0.25h, 900000",
    "1m0s, 60000",
    "1m30s, 90000",
    "2h0m0s, 7200000",
    "1m2s500ms, 62500",
    "4.999273918s, 4999",
    "106751991167d, 9223372036828800000"
  })
  void durationIsASumOfNumbersWithUnits(String text, long millis) {
    assertEquals(millis, Durations.millis("d", text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "s",
        "15",
        "1.5",
        "15S",
        "1 s",
        "-1s",
        "+1s",
        ".5s",
        "1.s",
        "1,5s",
        "1e3s",
        "1s1s",
        "1s1m",
        "1m30",
        "1us",
        "\u0661s",
        "106751991168d",
        "999999999999999999d",
        "99999999999999999999s"
      })
  void invalidDurationIsRefused(String text) {
    assertRejected(ProblemCode.BAD_DURATION, () -> Durations.millis("d", text));
  }

  @Test
  void durationOutOfRangeIsRefused() {
    assertRejected(ProblemCode.DURATION_OUT_OF_RANGE, () -> Durations.millis("d", "3s", 0, 2_999));
  }

  private static List<LockGuard> ifLock(List<String> values) {
    return GuardHeaders.parse(name -> name.toString().equals("If-Lock") ? values : List.of());
  }

  @Test
  void guardsContainPercentEncodedLockNames() {
    assertEquals(
        List.of(new LockGuard(Bytes.utf8("a;b,c=%"), 47), new LockGuard(Bytes.utf8("plain"), 2)),
        ifLock(List.of("a%3Bb%2Cc%3D%25;token=47 , plain; token=2")));
    assertEquals(2, ifLock(List.of("a;token=1", "b;token=2")).size());
    assertEquals(List.of(), ifLock(List.of()));
    for (String bad : new String[] {"", "a", ";token=1", "a;token=", "a;token=-1", "a;t=1,"}) {
      assertRejected(ProblemCode.BAD_HEADER, () -> ifLock(List.of(bad)));
    }
  }

  @Test
  void idempotencyKeyIsTheSameWithQuotes() {
    assertEquals(IdempotencyKey.parse("k"), IdempotencyKey.parse(" \"k\" "));
    assertRejected(ProblemCode.BAD_HEADER, () -> IdempotencyKey.parse(" "));
    assertRejected(ProblemCode.BAD_HEADER, () -> IdempotencyKey.parse("a\u00e9"));
  }

  @Test
  void digestCoversEveryPart() {
    Bytes body = Bytes.utf8("body");
    Bytes first = IdempotencyKey.digest(Arrays.asList("PUT", "/a", null), body);
    List<List<String>> others =
        List.of(
            Arrays.asList("PUT", "/a", ""),
            Arrays.asList("PU", "T/a", null),
            Arrays.asList("PUT", null, "/a"),
            Arrays.asList("PUT", "/b", null));
    for (List<String> other : others) {
      assertNotEquals(first, IdempotencyKey.digest(other, body), "" + other);
    }
    assertEquals(first, IdempotencyKey.digest(Arrays.asList("PUT", "/a", null), body));
  }

  /** Stored answers hold digests, so a retry must match one of an earlier release. */
  @Test
  void digestHasTheReleasedValue() {
    Bytes digest =
        IdempotencyKey.digest(Arrays.asList("POST", null, "", "/v1/kv/é"), Bytes.utf8("body"));

    assertEquals(
        "dc21878153f403b266c459c3c87f44db797a2f5ff3312933554c7c97850483ed",
        HexFormat.of().formatHex(digest.toArray()));
  }

  @Test
  void normalizedQueryIgnoresOrderAndEncoding() {
    String query = Query.parse("ttl=5s&label=a%20b&raw").normalized();
    assertEquals(query, Query.parse("raw=&&label=a+b&tt%6c=5s").normalized());
    String[] others = {"ttl=5s&label=a%2Bb&raw", "ttl=5s&label=a+b", "ttl=5slabel=a+b&raw", ""};
    for (String other : others) {
      assertNotEquals(query, Query.parse(other).normalized(), other);
    }
    String bytes = Query.parse("a=%FF%5Cx00").normalized();
    assertNotEquals(bytes, Query.parse("a=%5Cxff%00").normalized());
  }

  @Test
  void randomJsonIsParsedOrRefused() {
    long seed = 17;
    Random random = new Random(seed);
    byte[] good = "{\"ttl\":\"15s\",\"a\":[1,{\"b\":null}]}".getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = good.clone();
      for (int j = random.nextInt(3); j >= 0; j--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        JsonBody.parse(Bytes.wrap(bytes)).text("ttl");
      } catch (ProblemException e) {
        assertEquals(400, e.problem().code().status(), "seed " + seed);
      }
    }
  }

  private static PathParameter rest(Target target, int from) {
    return new PathParameter(target, from, target.path().length());
  }
}
