package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;

/**
 * Creates the files that {@link ReleasedDataTest} reads, with the last release: data directories of
 * each journal after a stop and after a kill, a backup and its restore, the credentials of the
 * users, and the responses of that release. The argument is the folder for the files.
 */
public final class ReleasedDataMain {
  static final String CLIENT_URL = "http://n1.example:8400";
  static final String ZONE = "zone-a";

  /** The history begins after this revision, as after a move from etcd. */
  private static final long FIRST_REVISION = 1_000;

  /** More than one round of writes has, so that the second one is in the log only. */
  private static final int SNAPSHOT_ENTRIES = 600;

  /** The quota sets the size of the table of jobs, which must drop none of them. */
  private static final int QUOTA_MEBIBYTES = 256;

  private static final List<String> KINDS =
      List.of(
          "key",
          "lock",
          "election",
          "semaphore",
          "lease",
          "fence",
          "sequence",
          "once",
          "member",
          "shard");

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Path out;
  private final Path work;

  private ReleasedDataMain(Path out) throws IOException {
    this.out = Files.createDirectories(out);
    this.work = Files.createTempDirectory("released-data");
  }

  public static void main(String[] arguments) throws Exception {
    ReleasedDataMain main = new ReleasedDataMain(Path.of(arguments[0]));
    for (String journal : List.of("chronicle", "file")) {
      main.write(journal, "stopped");
      main.write(journal, "killed");
    }
    compress(main.out);
  }

  /** Replaces the backups and the responses in a folder by their gzip files. */
  static void compress(Path out) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(out, "*.{backup,txt}")) {
      for (Path file : files) {
        try (OutputStream gzip =
            new GZIPOutputStream(Files.newOutputStream(Path.of(file + ".gz")))) {
          Files.copy(file, gzip);
        }
        Files.delete(file);
      }
    }
  }

  private void write(String journal, String end) throws Exception {
    String name = journal + "-" + end;
    Path data = Files.createDirectories(work.resolve(name)).resolve("n1");
    Path backup = out.resolve("state.backup");
    List<String> reads = new ArrayList<>();
    List<String> past = new ArrayList<>();
    Credentials credentials;
    String root;
    // The state keeps the sum of all stops since its first user.
    try (Node node = new Node(journal, data)) {
      root = Credentials.enforceWithAdministrator(data);
      node.end(/* kill= */ false);
    }
    try (Node node = new Node(journal, data)) {
      Client client = node.client.with(root);
      client.post("/v1/cluster/limits", "{\"idle_lock_age_max\":\"20h\"}");
      client.post("/v1/cluster/revision", "{\"at_least\":" + FIRST_REVISION + "}");
      client.post("/v1/cluster:configure", "{\"leader_zone\":\"" + ZONE + "\"}");
      Team first;
      try (ServerSocket observer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        addObserver(client, observer.getLocalPort());
        first = writeEveryState(Release.LAST, client, "a-", reads);
        TenthLevelState.setMode(client, "trust-loopback");
        long middle = writeUntilSnapshot(client, data.resolve("snapshots"));
        TenthLevelState.setMode(client, "enforce");
        past.add("/v1/kv/?prefix&limit=1000&at_revision=" + middle);
        client.expect(200, "DELETE", "/v1/cluster/members/n2", "");
      }
      credentials =
          new Credentials(root, List.of(first, writeEveryState(Release.LAST, client, "b-", reads)));
      reads.addAll(sharedReads());
      past.addAll(readsOfThePast());
      if (!Files.exists(backup)) {
        client.saveBackup(backup);
      }
      node.end(end.equals("killed"));
    }
    PackedDirectory.pack(data, out.resolve(name + ".zip"));
    past.addAll(reads);
    record(journal, data, credentials, past, name);
    Path restored = Files.createDirectories(work.resolve("restored")).resolve("n1");
    if (!Files.exists(restored)) {
      restore(backup, restored);
      PackedDirectory.pack(restored, out.resolve("chronicle-restored.zip"));
      record("chronicle", restored, credentials, reads, "state.backup");
    }
  }

  /** Adds the targets that read the state to {@code reads}. */
  static Team writeEveryState(Release release, Client client, String prefix, List<String> reads) {
    reads.addAll(new EveryState(client, prefix).write());
    Team team = Team.create(client, prefix).withLastingLogin(client);
    reads.addAll(team.reads());
    LevelState.of(release, client, team).forEach(state -> reads.addAll(state.write()));
    return team;
  }

  private static void addObserver(Client client, int port) {
    String body =
        "{\"id\":\"n2\",\"peer\":\"127.0.0.1:%d\",\"client\":\"http://n2.example:8400\","
                .formatted(port)
            + "\"storage_id\":\"4f1c9a52d3e84b06a7c5f0e1d2b3a495\",\"role\":\"observer\"}";
    // The default header of the JDK's client identifies a node of the first release.
    client.expect(201, "POST", "/v1/cluster/members", body, "User-Agent", "operator");
  }

  /** Writes until there is a snapshot. Returns a revision within the history. */
  private static long writeUntilSnapshot(Client client, Path snapshots) throws IOException {
    long revision = 0;
    for (int i = 0; i < 10 * SNAPSHOT_ENTRIES; i++) {
      try (Stream<Path> files = Files.list(snapshots)) {
        if (files.findAny().isPresent()) {
          assertTrue(i > 0, "the snapshot lacks part of the first round: raise SNAPSHOT_ENTRIES");
          return revision;
        }
      }
      revision = client.send("PUT", "/v1/kv/filler", "x" + i).json().get("revision").asLong();
    }
    throw new IllegalStateException("no snapshot in " + snapshots);
  }

  /** The reads that cover all prefixes. */
  static List<String> sharedReads() {
    List<String> reads = new ArrayList<>();
    reads.add("/v1/cluster/limits");
    reads.add("/v1/auth");
    reads.add("/v1/users");
    reads.add("/v1/roles");
    reads.add("/v1/kv/?prefix&limit=1000");
    reads.add("/v1/kv/?keys&limit=1000");
    reads.add("/v1/leases?limit=1000");
    reads.add("/v1/leases?label=host");
    KINDS.forEach(kind -> reads.add("/v1/watch/?prefix&initial&kind=" + kind));
    return reads;
  }

  /** A restored node has no history, and signs with a new key. */
  private static List<String> readsOfThePast() {
    List<String> reads = new ArrayList<>(List.of("/.well-known/jwks.json"));
    for (String kind : KINDS) {
      reads.add("/v1/watch/?prefix&from=" + (FIRST_REVISION + 1) + "&kind=" + kind);
    }
    return reads;
  }

  private static void restore(Path backup, Path directory)
      throws IOException, InterruptedException {
    List<String> arguments =
        List.of("restore", backup.toString(), "--id", "n1", "--data", directory.toString());
    Process restore = Release.LAST.command(arguments).inheritIO().start();
    if (restore.waitFor() != 0) {
      throw new IllegalStateException("restore failed: " + restore.exitValue());
    }
  }

  private void record(
      String journal, Path data, Credentials credentials, List<String> targets, String name)
      throws Exception {
    credentials.write(out.resolve(name + ".json"));
    try (Node node = new Node(journal, data)) {
      Client client = node.client.with(credentials.administrator());
      EveryState.awaitEndOfConnectedWaiter(client, "a-");
      EveryState.awaitEndOfConnectedWaiter(client, "b-");
      RecordedReads.record(client, targets, out.resolve(name + ".txt"));
    }
  }

  /** A node of the release. */
  private static final class Node implements AutoCloseable {
    final Client client;
    private final Process process;

    Node(String journal, Path data) throws IOException {
      int clientPort = Ports.free();
      TestNodeProcess node = new TestNodeProcess("n1", clientPort, Ports.free(), data.getParent());
      this.process =
          SixthLevelState.serveOn(TeamTree.serveOn(node))
              .alone()
              .release(Release.LAST)
              .argument("--client-url", CLIENT_URL)
              .argument("--zone", ZONE)
              .argument("--journal", journal)
              .argument("--quota-mib", Integer.toString(QUOTA_MEBIBYTES))
              .argument("--snapshot-entries", Long.toString(SNAPSHOT_ENTRIES))
              .start(ProcessBuilder.Redirect.INHERIT);
      this.client = new Client(clientPort, node.zookeeperPort());
      Awaitility.await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> client.send("GET", "/readyz", "").status() == 200);
    }

    void end(boolean kill) {
      if (kill) {
        process.destroyForcibly();
      } else {
        process.destroy();
      }
      process.onExit().join();
    }

    @Override
    public void close() {
      client.close();
      end(true);
    }
  }
}
