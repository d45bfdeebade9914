package io.lockstep.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalNodesTest {
  @TempDir Path proc;

  @ParameterizedTest
  @CsvSource({
    "java io.lockstep.ops.Main node,fe:01,0xfe01,true",
    "java -jar lockstep.jar node,103:123,0x110323,true",
    "java io.lockstep.ops.Main node,00:20,0x2f,true",
    "java io.lockstep.ops.Main node,fe:02,0xfe01,false",
    "java io.lockstep.cli.Main backup run,fe:01,0xfe01,false"
  })
  void onlyTheLockOfANodeOnTheSameDiskCounts(
      String command, String locked, long device, boolean found) throws IOException {
    String line = "1: POSIX  ADVISORY  WRITE %s " + locked + ":99 0 EOF\n";
    Files.writeString(proc.resolve("locks"), line.replace("%s", "6") + line.replace("%s", "7"));
    Path process = Files.createDirectory(proc.resolve("7"));
    Files.writeString(process.resolve("cmdline"), (command + " ").replace(' ', '\0'));

    assertEquals(found, LocalNodes.useDevice(proc, device));
  }

  @ParameterizedTest
  @CsvSource({"pid:[4026531836], false", "pid:[4026532201], true"})
  void containerThatSeesNoLockExpectsANode(String namespace, boolean expected) throws IOException {
    Files.writeString(proc.resolve("locks"), "");
    Files.createSymbolicLink(
        Files.createDirectories(proc.resolve("self/ns")).resolve("pid"), Path.of(namespace));
    long firstDisk = 8 << 8;
    assertEquals(expected, LocalNodes.useDevice(proc, firstDisk));
  }
}
