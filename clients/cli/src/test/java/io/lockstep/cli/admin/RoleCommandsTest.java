package io.lockstep.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.cli.CannedNode;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoleCommandsTest {
  private static final String KINDS =
      "key lock semaphore election sequence worker fence latch once shard";

  @Test
  void kindAppGivesEachKindOfApplicationsAndOwnLeases() throws IOException {
    List<String> expected = new ArrayList<>();
    for (String kind : KINDS.split(" ", -1)) {
      expected.add("{'on':'" + kind + "','may':['read','write'],'prefix':'shop/'}");
    }
    expected.add("{'on':'lease','may':['write']}");

    assertEquals(
        CannedNode.parse("{'permissions':" + expected + "}").toString(),
        bodyOf("App:read,write:shop/*"));
  }

  @Test
  void kindAppWithoutWriteGivesNothingOnLeases() throws IOException {
    List<Json> permissions = Json.parse(bodyOf("app:read:shop/*")).list("permissions");

    assertEquals(KINDS, String.join(" ", permissions.stream().map(one -> one.text("on")).toList()));
  }

  private static String bodyOf(String allowed) throws IOException {
    try (CannedNode node = new CannedNode()) {
      node.run(ExitStatus.OK, "role put a --allow " + allowed, "{'role':'a','permissions':[]}");
      return node.bodies.get(0);
    }
  }

  @Test
  void putOfAFileWithAMisspeltFieldFailsAndStoresNoPartOfIt(@TempDir Path folder)
      throws IOException {
    String role = "{'role':'a','permissions':[],'tree_permisions':[1]}";
    Path file = Files.write(folder.resolve("role"), CannedNode.parse(role).toBytes());
    try (CannedNode node = new CannedNode()) {
      node.run(
          ExitStatus.USAGE, "role put a --file " + file, CannedNode.problem(400, "unknown-field"));

      assertEquals(List.of("{\"permissions\":[],\"tree_permisions\":[1]}"), node.bodies);
    }
  }
}
