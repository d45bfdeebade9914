package io.lockstep.http.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The check of the header {@code Host} at a loopback port, which stops DNS rebinding. */
class HostNameTest {
  private static final String FOREIGN = "page.example:8400";
  private static final String WRONG = "Authorization: Bearer lockstep_0123_wrong";

  @AutoClose
  private final HttpTestNode node =
      HttpTestNode.lone(
          HttpOptions.listen("127.0.0.1", 0).withOrigins(List.of("https://console.example")));

  private final TestUsers users = new TestUsers(node);

  @ParameterizedTest
  @EnumSource
  void readUnderAForeignNameNeedsValidCredentialsInEachMode(AuthMode mode) throws IOException {
    String administrator = users.administrator();
    users.mode(mode);
    for (String path : List.of("/v1/backup", "/v1/kv/?prefix", "/v1/auth", "/metrics")) {
      for (String ignored : List.of("Accept: */*", "Authorization: Basic YTpi")) {
        RawHttpClient.Response refusal = get(node.client(), path, FOREIGN, ignored);
        assertEquals(403, refusal.status(), path);
        assertTrue(refusal.text().contains("--allow-origin"), refusal.text());
      }
    }
    int ofWrongToken = get(node.client(), "/v1/backup", FOREIGN, WRONG).status();
    assertEquals(mode.enforces() ? 401 : 403, ofWrongToken);
    assertEquals(200, get(node.client(), "/v1/cluster", FOREIGN, administrator).status());
  }

  @Test
  void addressesLocalNamesAndAllowedOriginsPass() throws IOException {
    for (String host :
        List.of(
            "127.0.0.1:1",
            "[::1]:1",
            "LOCALHOST",
            "localhost.",
            "a.localhost:1",
            "console.example")) {
      assertEquals(200, get(node.client(), "/v1/cluster", host, "Accept: */*").status(), host);
    }
    for (String host : List.of("localhost.example", "127.0.0.1.example", "mylocalhost")) {
      assertEquals(403, get(node.client(), "/v1/cluster", host, "Accept: */*").status(), host);
    }
  }

  @Test
  void plainPortBesideTheClientPortChecksTheNameToo() throws IOException {
    RawHttpClient plain = new RawHttpClient(node.http.openPlainPort("127.0.0.1", 0).await());
    assertEquals(403, get(plain, "/v1/cluster", FOREIGN, "Accept: */*").status());
  }

  private static RawHttpClient.Response get(
      RawHttpClient client, String path, String host, String header) throws IOException {
    return client.raw("GET %s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n".formatted(path, host, header));
  }
}
