package io.lockstep.frontend.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which JSON bodies are valid, and the errors for invalid ones. */
class JsonBodyTest {
  private static JsonBody json(String text) {
    return JsonBody.parse(Bytes.utf8(text));
  }

  private static ProblemException rejected(
      ProblemCode code, String text, Function<JsonBody, ?> reading) {
    ProblemException rejected =
        assertThrows(ProblemException.class, () -> reading.apply(json(text)), text);
    assertEquals(code, rejected.problem().code(), rejected.getMessage());
    return rejected;
  }

  @Test
  void halfOfASurrogatePairIsRefused() {
    assertEquals("\ud83d\udd12", json("{\"a\":\"\\ud83d\\udd12\"}").text("a"));
    for (String half : List.of("\\ud800", "x\\udc00", "\\udd12\\ud83d", "\\ud83d\\ud83d\\udd12")) {
      String one = "{\"a\":\"" + half + "\"}";
      List<Function<JsonBody, ?>> readings =
          List.of(body -> body.text("a"), body -> body.bytes("a", "b"));
      for (Function<JsonBody, ?> reading : readings) {
        String message = rejected(ProblemCode.BAD_FIELD, one, reading).getMessage();
        assertTrue(message.contains("half of a surrogate pair"), message);
      }
      rejected(ProblemCode.BAD_FIELD, "{\"a\":[\"" + half + "\"]}", body -> body.texts("a", 9));
      rejected(ProblemCode.BAD_FIELD, "{\"a\":" + one + "}", body -> body.textMap("a", 9));
      String named = "{\"a\":{\"" + half + "\":\"x\"}}";
      String message = rejected(ProblemCode.BAD_JSON, named, body -> body).getMessage();
      assertTrue(message.contains("half of a surrogate pair"), message);
    }
  }

  @Test
  void byteOrderMarkIsAcceptedOnlyInUtf8() {
    String text = "\ufeff{\"a\":\"b\"}";
    assertEquals("b", JsonBody.parse(Bytes.utf8(text)).text("a"));
    Bytes wide = Bytes.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_16LE));
    ProblemException rejected = assertThrows(ProblemException.class, () -> JsonBody.parse(wide));
    assertEquals("the body must be JSON in UTF-8", rejected.getMessage());
  }

  /** The parser would detect another encoding for each of these texts. */
  @Test
  void bodyThatIsNotUtf8IsRefused() {
    int[][] texts = {{0xc0, 0xaf}, {0xe0, 0x80, 0xaf}, {0xed, 0xa0, 0x80}, {0xff}, {0xc3, 0x28}};
    for (int[] text : texts) {
      byte[] body = "{\"a\":\"....\"}".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
      for (int i = 0; i < text.length; i++) {
        body[6 + i] = (byte) text[i];
      }
      ProblemException rejected =
          assertThrows(ProblemException.class, () -> JsonBody.parse(Bytes.wrap(body)));
      assertEquals(ProblemCode.BAD_JSON, rejected.problem().code());
      assertEquals("the body must be JSON in UTF-8", rejected.getMessage());
    }
  }

  @Test
  void exceededLimitIsNotReportedAsInvalidJson() {
    String digits = "1".repeat(41);
    String message =
        rejected(ProblemCode.BAD_FIELD, "{\"a\":" + digits + "}", body -> body.number("a", 1))
            .getMessage();
    assertEquals("field 'a' must be an integer from 1 to 2^53 - 1", message);
    rejected(ProblemCode.BAD_FIELD, "{\"a\":" + digits + "}", body -> body.integer("a"));
    String longest = "x".repeat(1_400_000);
    assertEquals(longest, json("{\"a\":\"" + longest + "\"}").text("a"));
    assertExceeds("a number of more than 1,000 digits", "{\"a\":" + "1".repeat(1_001) + "}");
    assertExceeds("a name of more than 256 characters", "{\"" + "n".repeat(257) + "\":1}");
    assertExceeds(
        "nested more than 32 levels deep", "{\"a\":" + "[".repeat(40) + "]".repeat(40) + "}");
  }

  private static void assertExceeds(String what, String text) {
    String message = rejected(ProblemCode.BAD_JSON, text, body -> body).getMessage();
    assertTrue(message.contains(what) && !message.contains("not valid"), message);
  }

  @Test
  void integerInQuotesMeansTheSameAsWithout() {
    List<Function<JsonBody, Number>> readings =
        List.of(
            body -> body.number("a", 1),
            body -> body.numberIn("a", 1, 50),
            body -> body.size("a", 0));
    for (Function<JsonBody, Number> reading : readings) {
      JsonBody quoted = json("{\"a\":\"47\"}");
      JsonBody plain = json("{\"a\":47}");
      assertEquals(reading.apply(plain), reading.apply(quoted));
      assertEquals(plain.normalForm(), quoted.normalForm());
      for (String other : List.of("", "-1", "047", "4.0", "4 7", "0x2f", "9007199254740992")) {
        rejected(ProblemCode.BAD_FIELD, "{\"a\":\"" + other + "\"}", reading);
      }
    }
    assertEquals(-3, json("{\"a\":\"-3\"}").numberIn("a", -5, 5));
    assertEquals((1L << 53) - 1, json("{\"a\":\"9007199254740991\"}").number("a", 1));
  }

  @Test
  void integerStringsHaveOnlyDigits() {
    assertEquals(-5, json("{\"a\":\"-5\"}").integer("a"));
    assertEquals(0, json("{\"a\":\"0\"}").integer("a"));
    assertEquals(Long.MIN_VALUE, json("{\"a\":\"" + Long.MIN_VALUE + "\"}").integer("a"));
    assertEquals(7, json("{}").integer("a", 7));
    List<String> others =
        List.of("", "+5", "-0", "05", " 5", "5 ", "\u0665", "\uff15", "1e3", "9223372036854775808");
    for (String other : others) {
      rejected(ProblemCode.BAD_FIELD, "{\"a\":\"" + other + "\"}", body -> body.integer("a"));
    }
  }

  @Test
  void numbersBeyondTheExactRangeAreRefused() {
    for (String other : List.of("" + Long.MIN_VALUE, "9007199254740992", "9223372036854775808")) {
      rejected(ProblemCode.BAD_FIELD, "{\"a\":" + other + "}", body -> body.integer("a"));
    }
  }

  @Test
  void wrongFlagInANestedObjectIsReportedWithItsPath() {
    List<JsonBody> steps = json("{\"steps\":[{\"a\":1}]}").objects("steps", 1);
    assertNotNull(steps);
    ProblemException wrong = assertThrows(ProblemException.class, () -> steps.getFirst().flag("a"));
    assertEquals("field 'steps[0].a' must be true or false", wrong.getMessage());
  }

  @Test
  void wholeNumberWithADecimalPointIsAnInteger() {
    assertEquals(5, json("{\"a\":5.0}").number("a", 1));
    assertEquals(-5, json("{\"a\":-5.00}").integer("a"));
    assertEquals(17_000_000, json("{\"a\":1.7E7}").integer("a"));
    for (String other : List.of("5.1", "4503599627370497.0", "1e999", "1e-999999999")) {
      String text = "{\"a\":" + other + "}";
      rejected(ProblemCode.BAD_FIELD, text, body -> body.number("a", 1));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'a':1,} | : '}' is not expected, at line 1, column 8",
        "// x | : '/' is not expected, at line 1, column 1",
        "{'a':NaN} | : 'NaN' is not expected, at line 1, column 9",
        "ttl=15s | : 'ttl' is not expected, at line 1, column 1",
        "{'a':1 | : it ends too early, at line 1, column 7",
      })
  void syntaxErrorIsReportedWithItsPosition(String text, String named) {
    String message =
        rejected(ProblemCode.BAD_JSON, text.replace('\'', '"'), body -> body).getMessage();
    assertEquals("the body is not valid JSON" + named, message);
  }

  @Test
  void nullFieldCountsAsAbsent() {
    JsonBody json = json("{\"a\":null,\"b\":{\"c\":null,\"d\":\"x\"},\"unknown\":null}");
    assertNull(json.text("a"));
    assertFalse(json.has("a"));
    assertEquals(7, json.number("a", 1, 7));
    assertEquals(7, json.integer("a", 7));
    assertEquals(7, json.duration("a", 7));
    assertTrue(json.bool("a", true));
    assertNull(json.texts("a", 1));
    assertNull(json.objects("a", 1));
    assertNull(json.bytes("a", "a"));
    assertEquals(Map.of(), json.textMap("a", 1));
    assertEquals(Map.of("d", "x"), json.textMap("b", 2));
    json.finish();
    json("null").finish();
    rejected(ProblemCode.BAD_FIELD, "{\"a\":[null]}", body -> body.texts("a", 1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-_v_4A==", "+/v/4A==", "-_v_4A", "+/v/4A", "+/v/\\r\\n4A==\\n", " +/v/4A "})
  void bytesAreReadFromEveryKindOfBase64(String text) {
    byte[] bytes = {(byte) 0xfb, (byte) 0xfb, (byte) 0xff, (byte) 0xe0};
    assertEquals(Bytes.wrap(bytes), json("{\"b\":\"" + text + "\"}").bytes("a", "b"));
  }

  private static Bytes meaning(String text) {
    JsonBody json = json(text);
    json.duration("ttl", 0);
    json.integer("delta", 0);
    json.bytes("value", "value_base64");
    json.textMap("labels", 9);
    json.texts("names", 9);
    List<JsonBody> steps = json.objects("steps", 9);
    if (steps != null) {
      steps.forEach(step -> step.duration("ttl", 0));
      steps.forEach(step -> step.isNull("lease"));
    }
    return json.normalForm();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"steps\":[{\"ttl\":\"1m\",\"put\":\"a\"}],\"ttl\":\"90s\",\"delta\":5,"
            + "\"names\":[\"a\",\"b\"]}",
        " { \"delta\" : \"5\", \"names\":[ \"\\u0061\",\"b\" ],\n\"ttl\":\"1m30s\","
            + "\"steps\":[{\"put\":\"a\",\"ttl\":\"60s\",\"add\":null}],\"owner\":null}\n"
      })
  void spellingDoesNotChangeTheMeaning(String text) {
    String plain =
        "{\"delta\":5,\"names\":[\"a\",\"b\"],\"steps\":[{\"put\":\"a\",\"ttl\":60000}],"
            + "\"ttl\":90000}";
    assertEquals(plain, meaning(text).utf8());
  }

  @Test
  void differentRequestsHaveDifferentMeanings() {
    List<String> different =
        List.of(
            "{}",
            "{\"ttl\":\"1s\"}",
            "{\"ttl\":\"2s\"}",
            "{\"delta\":1}",
            "{\"delta\":-1}",
            "{\"value\":\"60s\"}",
            "{\"value\":\"1m\"}",
            "{\"value\":\"YQ==\"}",
            "{\"value_base64\":\"YQ==\"}",
            "{\"value_base64\":\"Yg\"}",
            "{\"value\":\"\"}",
            "{\"value\":\" \"}",
            "{\"names\":[\"a\",\"b\"]}",
            "{\"names\":[\"b\",\"a\"]}",
            "{\"names\":[\"a,b\"]}",
            "{\"names\":[]}",
            "{\"labels\":{\"a\":\"b\"}}",
            "{\"labels\":{\"b\":\"a\"}}",
            "{\"other\":1}",
            "{\"other\":\"1\"}",
            "{\"other\":true}",
            "{\"steps\":[{}]}",
            "{\"steps\":[{},{}]}",
            "{\"steps\":[{\"lease\":null}]}",
            "{\"steps\":[{\"lease\":\"null\"}]}",
            "{\"steps\":[{\"ttl\":\"1s\"}]}");
    Set<Bytes> meanings = new HashSet<>();
    for (String text : different) {
      assertTrue(meanings.add(meaning(text)), text);
    }
  }
}
