package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The tokens of the users in released data, which contains only their hashes.
 *
 * @param administrator the token of a user with the role {@code root}
 */
public record Credentials(String administrator, List<Team> teams) {
  /** Reads the credentials for a data directory or backup of a release. The first has none. */
  static Credentials of(Release release, String name) throws IOException {
    if (release == Release.FIRST) {
      return new Credentials("", List.of());
    }
    return Client.JSON.readValue(release.read(name + ".json"), Credentials.class);
  }

  void write(Path file) throws IOException {
    Client.JSON.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), this);
  }

  /**
   * Creates an administrator in a new cluster, and enforces permissions. Returns the token.
   *
   * @param data the data directory of a running member
   */
  public static String enforceWithAdministrator(Path data)
      throws IOException, InterruptedException {
    // A new cluster accepts users when its leader has raised the level.
    Awaitility.await("the first user")
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> Curl.administrate(data, "PUT", "/v1/users/admin", "{\"roles\":[\"root\"]}"),
            response -> response.endsWith(" 201") || response.endsWith(" 200"));
    String issued = Curl.administrate(data, "POST", "/v1/users/admin:issue", "{}");
    assertTrue(issued.endsWith(" 201"), issued);
    String mode = Curl.administrate(data, "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
    assertTrue(mode.endsWith(" 200"), mode);
    return Client.JSON.readTree(issued.substring(0, issued.lastIndexOf(' '))).get("token").asText();
  }
}
