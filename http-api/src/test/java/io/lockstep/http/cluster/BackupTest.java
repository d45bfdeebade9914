package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import io.lockstep.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code GET /v1/backup}, and etcd's snapshot request, which returns the same bytes. */
class BackupTest {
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
  void backupOfAnyNodeContainsAllAcknowledgedWrites() throws Exception {
    try (Trio trio = new Trio()) {
      for (int i = 0; i < 5; i++) {
        Response put = trio.leader.client().put("/v1/kv/k" + i, "v" + i);
        assertEquals(201, put.status(), put.text());
        Response backup = trio.follower.client().get("/v1/backup");
        assertEquals(200, backup.status());
        State state = read(backup.body());
        assertEquals("v" + i, state.keys().get(Bytes.utf8("k" + i)).value().utf8());
        assertTrue(state.revision() >= put.json().get("revision").asLong());
        assertEquals(Long.toString(state.revision()), backup.header("Lockstep-Revision"));
        assertEquals(
            "attachment; filename=\"lockstep-c-test-" + state.revision() + ".backup\"",
            backup.header("Content-Disposition"));
      }
    }
  }

  @Test
  void staleBackupHasTheStateOfTheNode() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      node.client().put("/v1/kv/a", "x");
      Response backup = node.client().get("/v1/backup?consistency=stale");
      assertEquals("stale", backup.header("Lockstep-Consistency"));
      assertEquals("x", read(backup.body()).keys().get(Bytes.utf8("a")).value().utf8());
    }
  }

  @Test
  void truncatedOrAlteredBackupIsUnreadable() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      node.client().put("/v1/kv/a", "x".repeat(5_000));
      byte[] backup = node.client().get("/v1/backup").body();
      for (int length = 0; length < backup.length; length += 1 + backup.length / 100) {
        byte[] truncated = Arrays.copyOf(backup, length);
        assertThrows(UnreadableSnapshotException.class, () -> read(truncated), "length " + length);
        byte[] altered = backup.clone();
        altered[length] ^= 4;
        assertThrows(UnreadableSnapshotException.class, () -> read(altered), "byte " + length);
      }
      assertEquals(1, read(backup).keys().size());
    }
  }

  @Test
  void thirdConcurrentBackupIsRefused() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      RawHttpClient http = node.client();
      for (int i = 0; i < 40; i++) {
        assertEquals(201, http.put("/v1/kv/large/" + i, "x".repeat(500_000)).status());
      }
      try (RawHttpClient.Connection first = http.connect();
          RawHttpClient.Connection second = http.connect()) {
        for (RawHttpClient.Connection slow : List.of(first, second)) {
          slow.send("GET", "/v1/backup", new byte[0]);
          assertEquals(200, slow.head().status());
        }
        Response third = http.get("/v1/backup");
        assertEquals(503, third.status());
        assertEquals("overloaded", third.json().get("code").asText());
        assertEquals("not_applied", third.json().get("outcome").asText());
        byte[] backup = readBody(second);
        assertEquals(40, read(backup).keys().size());
      }
      Waiting.until(
          "the node has ended the aborted backup", () -> http.get("/v1/backup").status() == 200);
    }
  }

  private static byte[] readBody(RawHttpClient.Connection connection) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] chunk = connection.chunk(); chunk.length > 0; chunk = connection.chunk()) {
      body.write(chunk);
    }
    return body.toByteArray();
  }
}
