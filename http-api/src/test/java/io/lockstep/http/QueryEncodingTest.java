package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.LoneNode;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests keys in query strings, as the encoders of common HTTP clients write them. */
class QueryEncodingTest {
  private static final String ALPHANUMERIC =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

  /** Sorted by bytes; the last two are not UTF-8. */
  private static final List<byte[]> KEYS =
      List.of(
          utf8("my key 0"),
          utf8("my key 1"),
          utf8("my%20key"),
          utf8("my&x=1#2"),
          utf8("my+key"),
          utf8("my+key+"),
          utf8("my-b64-key"),
          utf8("myK\u00f6ln \u4e2d\ud83d\ude00"),
          new byte[] {'m', 'y', (byte) 0xff, ' ', '+'},
          new byte[] {'m', 'y', (byte) 0xff, 'a'});

  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  /** The characters that a client does not encode, its encoding of a space, and its charset. */
  enum Encoder {
    PYTHON_URLENCODE("_.-~", "+", StandardCharsets.UTF_8),
    GO_VALUES_ENCODE("-_.~", "+", StandardCharsets.UTF_8),
    JAVA_URL_ENCODER(".-*_", "+", StandardCharsets.UTF_8),
    URL_SEARCH_PARAMS("*-._", "+", StandardCharsets.UTF_8),
    CURL_DATA_URLENCODE("-._~", "%20", StandardCharsets.UTF_8),
    ENCODE_URI_COMPONENT("-_.!~*'()", "%20", StandardCharsets.UTF_8),
    /**
     * The following encoders leave a plus sign unencoded or use another charset, so they are
     * suitable only for the cursor in {@code next}.
     */
    GO_PATH_ESCAPE("-_.~$&+=:@", "%20", StandardCharsets.UTF_8),
    ENCODE_URI(";,/?:@&=+$-_.!~*'()#", "%20", StandardCharsets.UTF_8),
    JAVA_URL_ENCODER_LATIN_1(".-*_", "+", StandardCharsets.ISO_8859_1);

    private final String unchanged;
    private final String space;
    private final Charset charset;

    Encoder(String unchanged, String space, Charset charset) {
      this.unchanged = unchanged;
      this.space = space;
      this.charset = charset;
    }

    String encode(String text) {
      return encode(text.getBytes(charset));
    }

    String encode(byte[] bytes) {
      StringBuilder encoded = new StringBuilder();
      for (byte b : bytes) {
        if (b == ' ') {
          encoded.append(space);
        } else if (b > 0 && (ALPHANUMERIC + unchanged).indexOf(b) >= 0) {
          encoded.append((char) b);
        } else {
          encoded.append("%%%02X".formatted(b & 0xff));
        }
      }
      return encoded.toString();
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String base64(byte[] key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
  }

  @BeforeAll
  static void putKeys() throws Exception {
    for (byte[] key : KEYS) {
      assertEquals(201, LONE.http().put("/v1/kv?key_b64=" + base64(key), "x").status());
    }
  }

  @ParameterizedTest
  @EnumSource
  void pagesHaveEachKeyOnce(Encoder encoder) throws Exception {
    assertPages(encoder::encode);
  }

  @Test
  void valueOfNextNeedsNoEncoding() throws Exception {
    assertPages(next -> next);
  }

  private static void assertPages(UnaryOperator<String> encoder) throws Exception {
    List<String> expected = KEYS.stream().map(QueryEncodingTest::base64).toList();
    for (String mode : List.of("prefix", "keys")) {
      List<String> found = new ArrayList<>();
      String after = "";
      boolean more = true;
      while (more && found.size() < KEYS.size()) {
        JsonNode page = LONE.http().get("/v1/kv/my?limit=1&" + mode + after).json();
        for (JsonNode item : page.get(mode.equals("keys") ? "keys" : "items")) {
          found.add(keyOf(item));
        }
        more = page.get("more").asBoolean();
        after = more ? "&after=" + encoder.apply(page.get("next").asText()) : "";
      }
      assertEquals(expected, found, mode);
      assertFalse(more);
    }
  }

  private static String keyOf(JsonNode item) {
    if (item.has("key_b64")) {
      return item.get("key_b64").asText();
    }
    return base64(utf8(item.isTextual() ? item.asText() : item.get("key").asText()));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"GO_PATH_ESCAPE", "ENCODE_URI", "JAVA_URL_ENCODER_LATIN_1"})
  void encodedKeyInAQueryIsFound(Encoder encoder) throws Exception {
    for (int i = 0; i < KEYS.size(); i++) {
      String after = encoder.encode(KEYS.get(i));
      JsonNode rest = LONE.http().get("/v1/kv/my?keys&after=" + after).json();
      assertEquals(KEYS.size() - i - 1, rest.get("keys").size(), after);
      String standard = Base64.getMimeEncoder(4, utf8("\r\n")).encodeToString(KEYS.get(i));
      assertEquals(200, LONE.http().get("/v1/kv?key_b64=" + encoder.encode(standard)).status());
    }
    JsonNode listed = LONE.http().get("/v1/kv/my?keys&delimiter=" + encoder.encode(" ")).json();
    assertEquals("my ", listed.get("prefixes").get(0).asText());
    String labels = "{\"ttl\":\"1m\",\"labels\":{\"rack\":\"a 1+%\"}}";
    String lease = LONE.http().post("/v1/leases", labels).json().get("id").asText();
    String found = LONE.http().get("/v1/leases?label=" + encoder.encode("rack=a 1+%")).text();
    assertTrue(found.contains(lease), found);
  }

  @Test
  void nextAndNextB64CanBeSentTogether() throws Exception {
    String position = "&after_b64=" + base64(KEYS.get(KEYS.size() - 3));
    JsonNode page = LONE.http().get("/v1/kv/my?prefix&limit=1" + position).json();
    String next = "/v1/kv/my?keys&after=" + page.get("next").asText() + "&after_b64=";
    JsonNode rest = LONE.http().get(next + page.get("next_b64").asText()).json();
    assertEquals(base64(KEYS.getLast()), keyOf(rest.get("keys").get(0)));
    assertEquals(400, LONE.http().get(next + base64(KEYS.getFirst())).status());
  }

  @Test
  void base64OfNextContinuesARange() throws Exception {
    var client = LONE.http();
    List<String> keys = List.of("p/my key 0", "p/my key 1", "p/my key 2");
    for (String key : keys) {
      client.put("/v1/kv?key_b64=" + base64(utf8(key)), "v");
    }
    for (String form : List.of("keys", "prefix")) {
      String target = "/v1/kv/p/?limit=1&" + form;
      JsonNode page = client.get(target).json();
      for (String key : keys.subList(1, keys.size())) {
        page = client.get(target + "&after_b64=" + base64(utf8(page.get("next").asText()))).json();
        assertEquals(key, page.at(form.equals("keys") ? "/keys/0" : "/items/0/key").asText());
      }
      assertEquals(false, page.get("more").asBoolean());
    }
  }

  @Test
  void keyThatLooksLikeACursorContinuesItsRange() throws Exception {
    var client = LONE.http();
    client.put("/v1/kv/-b64-YSBi", "v");
    client.put("/v1/kv/-b64-z", "v");
    JsonNode page = client.get("/v1/kv/-b64-?keys&after_b64=" + base64(utf8("-b64-YSBi"))).json();
    assertEquals("[\"-b64-z\"]", page.get("keys").toString());
  }
}
