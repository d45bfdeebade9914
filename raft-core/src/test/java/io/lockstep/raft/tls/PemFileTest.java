package io.lockstep.raft.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a PEM file is replaced. */
class PemFileTest {
  @Test
  void writeForcesTheDirectoryAfterTheRename(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("ca.crt"), "old");
    List<String> forced = new ArrayList<>();
    Disk disk =
        new Disk() {
          @Override
          public void forceDirectory(Path directory) throws IOException {
            forced.add(Files.readString(directory.resolve("ca.crt")));
          }
        };
    PemFile.write(file, "new", disk);
    assertEquals(List.of("new"), forced);
  }
}
