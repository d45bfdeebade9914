package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the JAAS files that operators have. */
class JaasSecretsTest {
  @TempDir Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("jaas.conf"), text);
  }

  @Test
  void newPasswordCountsAndABrokenFileChangesNothing() throws Exception {
    JaasSecrets secrets = JaasSecrets.open(file("Server { Any required user_ann=\"one\"; };"));
    file("// changed\r\nServer {\r\n Any required user_ann=\"twö\"; };");
    secrets.reload();
    file("Server {");
    secrets.reload();
    assertEquals(Map.of("ann", "twö"), secrets.get().passwords());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Server { Any required user_ann hunter2; };|semicolons",
        "server { Any required user_ann=hunter2; };|no section Server",
        "\uFEFFServer { Any required user_ann=hunter2; };|byte-order mark",
        "Server { Any required password=hunter2; };|user_NAME",
        "Server { Any required principal=\"zookeeper/a@B\" keyTab=none; };|no key for"
      })
  void errorNamesItsCauseButNoPassword(String text, String cause) {
    String message =
        assertThrows(StartupException.class, () -> JaasSecrets.open(file(text))).getMessage();
    assertTrue(message.contains(cause) && !message.contains("hunter2"), message);
  }
}
