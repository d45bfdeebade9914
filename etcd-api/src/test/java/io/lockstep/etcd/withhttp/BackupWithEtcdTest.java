package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases of {@code BackupTest} that need etcd's API. */
class BackupWithEtcdTest {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);

  @TempDir private Path directory;

  private State read(byte[] bytes) throws IOException {
    Files.write(directory.resolve("backup"), bytes);
    LocalSnapshotDirectory snapshots = new LocalSnapshotDirectory(directory, Disk.LOCAL);
    try (SnapshotSource source = SnapshotFiles.read(snapshots, "backup")) {
      State state = KvSnapshot.read(source);
      assertEquals(null, source.next());
      assertEquals(source.meta().last().index(), state.appliedIndex());
      return state;
    }
  }

  @Test
  void etcdSnapshotRequestReturnsTheSameBackup() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      RawHttpClient http = node.client();
      for (int i = 0; i < 5; i++) {
        http.put("/v1/kv/large/" + i, "x".repeat(200_000));
      }
      List<JsonNode> frames = new ArrayList<>();
      try (RawHttpClient.Connection connection = http.connect()) {
        connection.send("POST", "/v3/maintenance/snapshot", "{}".getBytes(UTF_8));
        assertEquals(200, connection.head().status());
        for (byte[] chunk = connection.chunk(); chunk.length > 0; chunk = connection.chunk()) {
          frames.add(new ObjectMapper().readTree(chunk).get("result"));
        }
      }
      assertFalse(frames.size() < 4, "the backup has several chunks");
      ByteArrayOutputStream blobs = new ByteArrayOutputStream();
      for (JsonNode frame : frames) {
        blobs.write(Base64.getDecoder().decode(frame.get("blob").asText()));
      }
      long remaining = blobs.size();
      for (JsonNode frame : frames) {
        remaining -= Base64.getDecoder().decode(frame.get("blob").asText()).length;
        assertEquals(remaining, frame.path("remaining_bytes").asLong());
        assertEquals(
            remaining > 0, frame.has("remaining_bytes"), "a field with the value 0 is omitted");
      }
      State state = read(blobs.toByteArray());
      assertEquals(
          Long.toString(state.revision()), frames.getFirst().at("/header/revision").asText());
    }
  }
}
