package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.cli.RestoreCommand;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.node.Curl;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.system.harness.Http;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A cluster of the first release, which has no users, gets its first users. */
@ExtendWith(FailOnStall.class)
class FirstUsersTest {
  @TempDir private Path directory;

  @Test
  void usersSurviveARestartAndARestore() throws Exception {
    Path old = directory.resolve("old.backup");
    try (InputStream in = Release.FIRST.open("state.backup")) {
      Files.copy(in, old);
    }
    NodeConfig config = restored(old, "n1");
    NodeProcess node = NodeProcess.start(config);
    String token;
    try (Client client = new Client(config.client().port())) {
      client.expect(200, "GET", "/v1/kv/?prefix", ""); // This waits for the migration.
      token = createUsers(config.data());
      assertAccess(client, token);
    } finally {
      node.stop();
    }
    Path backup = directory.resolve("new.backup");
    node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port())) {
      assertAccess(client, token);
      client.saveBackup(backup, "Authorization", token);
    } finally {
      node.stop();
    }
    assertRestored(backup, token);
    assertRestoredWithoutTokens(backup, token);
  }

  private void assertRestored(Path backup, String token) throws Exception {
    NodeConfig config = restored(backup, "n2");
    NodeProcess node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port())) {
      assertAccess(client, token);
    } finally {
      node.stop();
    }
  }

  private void assertRestoredWithoutTokens(Path backup, String token) throws Exception {
    Path data = directory.resolve("n3");
    String[] restore = {
      backup.toString(), "--id=n1", "--data=" + data, "--journal=file", "--without-tokens"
    };
    assertEquals(0, new CommandLine(new RestoreCommand()).execute(restore));
    NodeConfig config = ReleasedDataTest.config(data, Journal.FILE);
    NodeProcess node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port())) {
      assertEquals(401, client.send("GET", "/v1/kv/a", "", "Authorization", token).status());
      String users = Curl.administrate(data, "GET", "/v1/users", "");
      assertTrue(users.contains("\"roles\":[\"reader\"]"), users);
    } finally {
      node.stop();
    }
  }

  private NodeConfig restored(Path backup, String name) throws Exception {
    Path data = directory.resolve(name);
    ReleasedDataTest.restore(backup, data, Journal.FILE);
    return ReleasedDataTest.config(data, Journal.FILE);
  }

  /** Creates alice, who may read keys and take backups, and enforces permissions. */
  private static String createUsers(Path data) throws Exception {
    String role =
        "{\"permissions\":[{\"on\":\"key\",\"may\":[\"read\"]},"
            + "{\"on\":\"backup\",\"may\":[\"read\"]}]}";
    expect(201, Curl.administrate(data, "PUT", "/v1/roles/reader", role));
    expect(201, Curl.administrate(data, "PUT", "/v1/users/alice", "{\"roles\":[\"reader\"]}"));
    String issued = Curl.administrate(data, "POST", "/v1/users/alice:issue", "{}");
    expect(201, issued);
    expect(200, Curl.administrate(data, "POST", "/v1/auth", "{\"mode\":\"enforce\"}"));
    String body = issued.substring(0, issued.lastIndexOf(' '));
    return "Bearer " + Client.JSON.readTree(body).get("token").asText();
  }

  private static void expect(int status, String answer) {
    assertTrue(answer.endsWith(" " + status), answer);
  }

  private static void assertAccess(Client client, String token) {
    assertEquals(401, client.send("GET", "/v1/kv/?prefix", "").status());
    Http.Answer read = client.send("GET", "/v1/kv/?prefix", "", "Authorization", token);
    assertEquals(200, read.status(), read::body);
    assertEquals(403, client.send("PUT", "/v1/kv/a", "1", "Authorization", token).status());
  }
}
