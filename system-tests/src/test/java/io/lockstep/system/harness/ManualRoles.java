package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates the roles and users of a how-to page, so that a test has no other permissions. */
public final class ManualRoles {
  private ManualRoles() {}

  /** Returns the page's lines that begin with {@code lockstep role put} or {@code user put}. */
  public static List<String> commands(String page) throws IOException {
    List<String> commands =
        Files.readAllLines(Launcher.PATH.getParent().resolveSibling("docs/how-to/" + page)).stream()
            .map(String::strip)
            .filter(line -> line.matches("lockstep (role|user) put .*"))
            .toList();
    assertFalse(commands.isEmpty(), page + " creates no role");
    return commands;
  }

  /** Runs the page's commands in {@code folder}, at the socket of the node with this data. */
  public static void create(String page, Path folder, Path data)
      throws IOException, InterruptedException {
    for (String command : commands(page)) {
      String script =
          command.replaceFirst("lockstep", "\"\\$0\"") + " --timeout 2m --socket \"$1\"";
      String socket = data.resolve("admin.sock").toString();
      List<String> arguments = List.of("-c", script, Launcher.PATH.toString(), socket);
      try (Program shell = new Program(folder, Path.of("/bin/bash"), arguments)) {
        shell.ok();
      }
    }
  }
}
