package io.lockstep.ops.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnfinishedDirectoryTest {
  @TempDir private Path root;

  private static Path writeAndRemove(Path directory) throws IOException {
    UnfinishedDirectory unfinished = new UnfinishedDirectory(directory);
    Path folder = Files.createDirectories(directory.resolve("snapshots"));
    Files.createFile(folder.resolve("half"));
    unfinished.remove();
    return folder;
  }

  @Test
  void directoryThatWasMissingIsRemoved() throws IOException {
    assertFalse(Files.exists(writeAndRemove(root.resolve("new")).getParent()));
  }

  @Test
  void mountPointIsEmptiedAndKept() throws IOException {
    Path kept = Files.createDirectory(root.resolve("lost+found"));
    assertFalse(Files.exists(writeAndRemove(root)));
    assertTrue(Files.exists(kept));
  }

  @Test
  void directoryThatHadFilesStaysAsItIs() throws IOException {
    Path kept = Files.createFile(root.resolve("identity"));
    writeAndRemove(root);
    assertTrue(Files.exists(kept));
  }
}
