package io.lockstep.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoleCommandsTest {
  @Test
  void putSendsUnknownFieldsOfAFileAndOmitsThemIfTheNodeRefuses(@TempDir Path folder)
      throws IOException {
    String role = "{'role':'a','permissions':[],'queues':[1]}";
    Path file = Files.write(folder.resolve("role"), CannedNode.parse(role).toBytes());
    try (CannedNode node = new CannedNode()) {
      String said =
          node.run(0, "role put a --file " + file, CannedNode.problem(400, "unknown-field"), role);

      assertEquals(
          List.of("{\"permissions\":[],\"queues\":[1]}", "{\"permissions\":[]}"), node.bodies);
      assertTrue(said.contains("leaving out queues"), said);
    }
  }
}
