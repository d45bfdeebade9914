package io.lockstep.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.FileTree;
import io.lockstep.ops.node.OldMembers;
import io.lockstep.ops.node.StoppedMember;
import io.lockstep.ops.node.Survivor;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.MemberSslContext;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Runs {@code recover} on the directory of n2. Servers of the test answer as n1 and n3. */
class RecoverCommandTest {
  private static final int SERVICE_USER = 54_321;
  private static final int ENTRIES = 5;

  @TempDir private Path place;
  private Path old;
  private Path target;
  private final List<HttpServer> servers = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private final List<String> questions = new ArrayList<>();
  private final StringWriter said = new StringWriter();
  private boolean agrees = true;
  private volatile ClusterId cluster;

  @BeforeEach
  void layOut() {
    old = place.resolve("old");
    target = place.resolve("new");
    for (int i = 1; i <= ENTRIES; i++) {
      add(StoppedMember.put("k", "value " + i));
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private void add(Command command) {
    entries.add(StoppedMember.entry(entries.size() + 1, 1, command));
  }

  private void write() throws Exception {
    cluster = StoppedMember.write(old, Journal.FILE, (_, log, _) -> log.append(entries));
  }

  private void publish(String id, String url) {
    add(new Command.AnnounceAddress(new NodeId(id), url));
  }

  /** Starts a server that answers as this member. Returns its URL. */
  private String serve(HttpServer server, String id, Supplier<ClusterId> of) throws IOException {
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/livez",
        exchange -> {
          exchange.getResponseHeaders().add("Lockstep-Node", id);
          exchange.getResponseHeaders().add("Lockstep-Cluster", of.get().text());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    servers.add(server);
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  private String running(String id) throws IOException {
    return serve(HttpServer.create(), id, () -> cluster);
  }

  private String recover(String... more) throws Exception {
    return recover(new RecoverCommand(question -> questions.add(question) && agrees), more);
  }

  private String recover(RecoverCommand command, String... more) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of(old.toString(), "--id=n2", "--data=" + target, "--journal=file"));
    arguments.addAll(List.of(more));
    new CommandLine(command)
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(said))
        .parseArgs(arguments.toArray(String[]::new));
    assertEquals(0, command.call());
    return said.toString();
  }

  private void assertSaid(String text) {
    assertTrue(said.toString().contains(text), said::toString);
  }

  @ParameterizedTest
  @EnumSource(Journal.class)
  void directoryWithATornLogAndLeftoversOfACrashStaysUnchanged(Journal journal) throws Exception {
    StoppedMember.write(
        old,
        journal,
        (_, log, snapshots) -> {
          log.append(entries);
          KvStateMachine machine = new KvStateMachine(() -> {});
          machine.apply(entries.getFirst());
          Membership members = new Membership(List.of(StoppedMember.N2));
          snapshots.save(new SnapshotMeta(new EntryId(1, 1), 100, members), machine.snapshot());
        });
    tearLastEntry();
    Files.createDirectory(old.resolve("log/0000000009.new"));
    Files.writeString(old.resolve("snapshots/saving.new"), "unfinished");
    Files.writeString(old.resolve("snapshots/%019d-%019d.snapshot".formatted(0, 0)), "older");
    Files.delete(old.resolve("lock"));
    Map<String, String> before = FileTree.of(old);
    recover();
    assertSaid("ends with entry " + (ENTRIES - 1) + " of term 1");
    assertSaid("snapshot up to entry 1,");
    assertEquals(before, FileTree.of(old));
  }

  /** Erases the log from the middle of its last entry on, as a power cut can. */
  private void tearLastEntry() throws IOException {
    for (Path file : FileTree.paths(old.resolve("log"))) {
      byte[] bytes = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
      int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("value " + ENTRIES);
      if (at >= 0) {
        Arrays.fill(bytes, at, bytes.length, (byte) 0);
        Files.write(file, bytes);
      }
    }
  }

  @Test
  void newClusterNamesItsPredecessor() throws Exception {
    write();
    String created = recover().replaceFirst("(?s).*created cluster (\\w+).*", "$1");
    assertTrue(new ClusterId(created).succeeds(cluster));
    assertSaid("sudo systemctl disable --now");
  }

  @Test
  void majorityThatAnswersCausesAQuestionAndNoCreatesNothing() throws Exception {
    publish("n1", running("n1"));
    publish("n3", running("n3"));
    write();
    agrees = false;
    assertEquals(ExitCode.DECLINED, assertThrows(StartupException.class, this::recover).exitCode());
    assertSaid("still run: n1, n3. With n2, they are a majority");
    assertTrue(Files.notExists(target));
  }

  @Test
  void scriptThatSeesAMajorityCreatesNothingUnlessItInsists() throws Exception {
    publish("n1", running("n1"));
    write();
    RecoverCommand inScript = new RecoverCommand();
    StartupException refused = assertThrows(StartupException.class, () -> recover(inScript));
    assertEquals(ExitCode.DECLINED, refused.exitCode());
    assertTrue(refused.getMessage().endsWith("--accept-running-majority"), refused::getMessage);
    assertTrue(Files.notExists(target));

    recover(new RecoverCommand(), "--accept-running-majority");
    assertSaid("created cluster");
  }

  @Test
  void oneMemberOverTlsIsAMajorityWithTheSurvivorAndYesGoesOn() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(place.resolve("ca"), "prod");
    TlsIdentity tls = TlsIdentity.load(ca.node("n3").writeTo(place.resolve("tls")));
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(MemberSslContext.of(tls, null)));
    publish("n3", serve(server, "n3", () -> cluster));
    write();
    OldMembers members = Survivor.read(old, StoppedMember.N2, false).members();
    assertTrue(members.probe(List.of(), Duration.ofMinutes(1)).majority());
    recover();
    assertEquals(1, questions.size());
    assertSaid("no client URL of n1.");
    assertSaid("created cluster");
  }

  @Test
  void memberWithoutAPublishedUrlIsFoundThroughTheEndpoints() throws Exception {
    write();
    recover("--endpoints", running("n1") + "," + running("n3"));
    assertSaid("still run: n1, n3.");
    assertFalse(said.toString().contains("no client URL"), said::toString);
  }

  @Test
  void nodeOfAnotherClusterAndAMinorityCauseNoQuestion() throws Exception {
    publish("n1", serve(HttpServer.create(), "n1", () -> new ClusterId("e".repeat(32))));
    write();
    recover("--endpoints", running("observer"));
    assertSaid("still run: observer. Stop them");
    assertEquals(List.of(), questions);
  }

  @Test
  void silentMemberDoesNotHoldUpTheProbe() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      publish("n1", "http://127.0.0.1:" + silent.getLocalPort());
      write();
      OldMembers members = Survivor.read(old, StoppedMember.N2, false).members();
      assertEquals(Set.of(), members.probe(List.of(), Duration.ofMillis(100)).running());
    }
  }

  @Test
  void rootGivesTheNewDirectoryToTheOwnerOfTheOldOne() throws Exception {
    assumeRoot();
    write();
    FileTree.giveTo(SERVICE_USER, old);
    Map<String, String> before = FileTree.of(old);
    target = place.resolve("lockstep/n2");
    recover();
    assertEquals(before, FileTree.of(old));
    assertEquals(Set.of(SERVICE_USER), owners(target.getParent()));
  }

  @Test
  void ownerOfTheParentComesBeforeThatOfTheOldDirectory() throws Exception {
    assumeRoot();
    write();
    FileTree.giveTo(SERVICE_USER + 1, old);
    target = Files.createDirectory(place.resolve("lockstep")).resolve("n2");
    FileTree.giveTo(SERVICE_USER, target.getParent());
    recover();
    assertEquals(Set.of(SERVICE_USER), owners(target));
  }

  @Test
  void withoutAnotherOwnerRootGetsTheCommandToRun() throws Exception {
    assumeRoot();
    write();
    target = place.resolve("my data");
    recover();
    assertEquals(Set.of(0), owners(target));
    assertSaid("run: chown -RH lockstep: '" + target + "'");
  }

  private void assumeRoot() throws IOException {
    Assumptions.assumeTrue(Files.getAttribute(place, "unix:uid").equals(0), "needs root");
  }

  private static Set<Object> owners(Path root) throws IOException {
    Set<Object> owners = new HashSet<>();
    for (Path path : FileTree.paths(root)) {
      owners.addAll(Files.readAttributes(path, "unix:uid,gid").values());
    }
    return owners;
  }
}
