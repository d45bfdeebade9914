package io.lockstep.frontend.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.raft.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Another parser can read everything that {@link JsonWriter} writes. */
class JsonTextTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @Test
  void writtenDocumentIsParsedToTheSameValues() throws Exception {
    JsonWriter json =
        new JsonWriter(0)
            .begin()
            .field("text", "a\"b\\c\n\r\t\u0001\u007f \u00e9\u20ac\ud83d\ude00 \ud800x")
            .field("min", Long.MIN_VALUE)
            .field("max", Long.MAX_VALUE)
            .field("zero", 0)
            .field("yes", true)
            .fieldNull("nothing")
            .name("list")
            .beginArray()
            .value(1)
            .value("x")
            .begin()
            .end()
            .endArray()
            .end();
    JsonNode node = MAPPER.readTree(json.toArray());
    assertEquals(
        "a\"b\\c\n\r\t\u0001\u007f \u00e9\u20ac\ud83d\ude00 \ufffdx", node.get("text").asText());
    assertEquals(Long.MIN_VALUE, node.get("min").asLong());
    assertEquals(Long.MAX_VALUE, node.get("max").asLong());
    assertEquals("[1,\"x\",{}]", node.get("list").toString());
    assertFalse(json.toString().contains("\n"), "a document is one line");
  }

  @Test
  void onlyAsciiIsEscapedAndHalfPairsAreReplaced() {
    assertEquals(
        "\"\\u0008\\u000c\\u007f\\n/\u00e9\ufffd\ufffd\ud83d\ude00\ufffd\"",
        new JsonWriter(0).value("\b\f\u007f\n/\u00e9\ude00\ud83d\ud83d\ude00\ud83d").toString());
  }

  @Test
  void bytesAreWrittenAsTextOrBase64() throws Exception {
    long seed = 3;
    Random random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[random.nextInt(8)];
      random.nextBytes(bytes);
      if (i % 3 == 0) {
        bytes = new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
      }
      Bytes value = Bytes.wrap(bytes);
      assertEquals(decodable(bytes), Utf8.valid(value), "seed " + seed + ": " + value);
      JsonNode node =
          MAPPER.readTree(
              new JsonWriter(0).begin().content(value).key("key", value).end().toArray());
      byte[] back =
          node.has("value")
              ? node.get("value").asText().getBytes(StandardCharsets.UTF_8)
              : Base64.getDecoder().decode(node.get("value_base64").asText());
      assertEquals(value, Bytes.wrap(back), "seed " + seed);
      byte[] key =
          node.has("key")
              ? node.get("key").asText().getBytes(StandardCharsets.UTF_8)
              : Base64.getUrlDecoder().decode(node.get("key_b64").asText());
      assertEquals(value, Bytes.wrap(key), "seed " + seed);
    }
  }

  @Test
  void eachCharacterAtEachPlaceOfAWordIsEscapedAsIfItStoodAlone() {
    for (char character = 0; character < 0x200; character++) {
      String alone = new JsonWriter(0).value(String.valueOf(character)).toString();
      String escape = alone.substring(1, alone.length() - 1);
      for (int place = 0; place < 3 * Long.BYTES; place++) {
        String text = "a".repeat(place) + character + "b".repeat(2 * Long.BYTES);
        assertEquals(
            '"' + "a".repeat(place) + escape + "b".repeat(2 * Long.BYTES) + '"',
            new JsonWriter(0).utf8(Bytes.utf8(text)).toString());
      }
    }
  }

  @Test
  void sequencesAroundTheEndOfAPageAreCheckedAndWritten() {
    byte[] filler = "x".repeat(300 << 10).getBytes(StandardCharsets.UTF_8);
    int pageBytes = Bytes.wrap(filler).paged().pieces().getFirst().length();
    String valid = "22 0a c3a9 e282ac e0a080 ed9fbf f09f9880 f0908080 f48fbfbf";
    String invalid = "80 ff c3 c0af e282 e09fbf eda080 f09f98 f08fbfbf f4908080 c3a9a9";
    for (String hex : (valid + " " + invalid).split(" ", -1)) {
      byte[] sequence = HexFormat.of().parseHex(hex);
      for (int at = pageBytes - Long.BYTES - 1; at <= pageBytes + 1; at++) {
        byte[] bytes = filler.clone();
        System.arraycopy(sequence, 0, bytes, at, sequence.length);
        Bytes paged = Bytes.wrap(bytes).paged();
        assertEquals(decodable(bytes), Utf8.valid(paged), hex + " at " + at);
        if (decodable(bytes)) {
          assertArrayEquals(
              new JsonWriter(0).value(paged.utf8()).toArray(),
              new JsonWriter(0).utf8(paged).toArray());
        }
      }
    }
  }

  @Test
  void fieldsBehindALargeValueDoNotGrowTheArray() {
    JsonWriter json = new JsonWriter(0).begin().content(Bytes.utf8("x".repeat(512 << 10)));
    byte[] array = json.array();
    assertSame(array, json.field("author", "a".repeat(100)).end().array());
  }

  private static boolean decodable(byte[] bytes) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  @Test
  void clearedWriterStartsANewDocument() {
    JsonWriter json = new JsonWriter(0);
    json.begin().field("a", 1).end();
    assertEquals("{\"b\":2}", json.clear().begin().field("b", 2).end().toString());
  }
}
