package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every user with {@code write} can have a grant signed, but only its owner can release it. */
class GrantPermissionsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static String holder;
  private static String writer;
  private static String reader;

  @BeforeAll
  static void createUsers() {
    TestUsers users = new TestUsers(LONE.node());
    holder = users.user("holder", locksAndGroups(true));
    writer = users.user("writer", locksAndGroups(true));
    reader = users.user("reader", locksAndGroups(false));
    users.mode(AuthMode.ENFORCE);
    Waiting.until(
        "the key is published",
        () -> LONE.node().coordinator.view().members().keys().inUse(LONE.node().id) != null);
  }

  private static Permission[] locksAndGroups(boolean write) {
    return new Permission[] {
      new Permission(ObjectKind.LOCK, Permission.ALL_NAMES, true, write, false),
      new Permission(ObjectKind.SHARD, Permission.ALL_NAMES, true, write, false)
    };
  }

  private static JsonNode post(String path, String body, String user) throws IOException {
    Response response = LONE.http().post(path, body.replace('\'', '"'), user);
    assertEquals(200, response.status(), response::text);
    return response.json();
  }

  /** Asserts that the reader is refused, and returns the response to the writer. */
  private static JsonNode postAsOthers(String path, String body) throws IOException {
    assertEquals(403, LONE.http().post(path, body.replace('\'', '"'), reader).status());
    return post(path, body, writer);
  }

  /** Asserts that the writer is refused, and returns the response to the holder. */
  private static JsonNode postAsHolderOnly(String path, String body) throws IOException {
    assertEquals(403, LONE.http().post(path, body.replace('\'', '"'), writer).status());
    return post(path, body, holder);
  }

  @Test
  void otherWriterHasALockSignedButCannotReleaseIt() throws IOException {
    JsonNode token = post("/v1/locks/a:acquire", "{'ttl':'60s'}", holder).get("token");

    JsonNode renewed = postAsOthers("/v1/locks/a:renew", "{'token':" + token + ",'signed':true}");
    assertTrue(renewed.path("grant").isTextual(), renewed::toString);
    postAsHolderOnly("/v1/locks/a:release", "{'token':" + token + "}");
    assertEquals("free", LONE.http().get("/v1/locks/a", reader).json().get("state").asText());
  }

  @Test
  void otherWriterHasAShardSignedButCannotReleaseIt() throws IOException {
    post("/v1/shards/g:join", "{'count':2,'worker':'a','ttl':'60s'}", holder);
    post("/v1/shards/g:join", "{'count':2,'worker':'b','ttl':'60s'}", holder);
    JsonNode group = LONE.http().get("/v1/shards/g?worker=a", writer).json();
    JsonNode lease = group.findValue("lease");
    JsonNode token = group.at("/shards/1/token");

    JsonNode signed = postAsOthers("/v1/shards/g:sign", "{'lease':" + lease + ",'shard':1}");
    assertTrue(signed.path("grant").isTextual(), signed::toString);
    String release = "{'lease':" + lease + ",'shards':[{'shard':1,'token':" + token + "}]}";
    assertEquals(1, postAsHolderOnly("/v1/shards/g:release", release).get("released").asInt());
  }

  @Test
  void manualSaysSo() throws IOException {
    String sentence = "Every user with `write` on a lock or group can have its grant signed";
    assertTrue(
        Files.readString(Path.of("../docs/reference/http-api.md")).contains(sentence),
        "http-api.md must say: " + sentence);
  }
}
