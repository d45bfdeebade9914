package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.AccessControl;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Permission;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Gives the holders in sh and Ruby of {@code examples} the credentials of a user. */
@InGroup(Group.PLATFORMS)
class HttpHoldersWithTlsIT {
  static final List<String> SCRIPTS = List.of("hold-lock.sh", "hold_lock.rb");

  /** This is 127.0.0.1, in a spelling that a holder takes for another host. */
  private static final String OTHER_HOST = "127.1";

  @TempDir static Path root;

  private static Cluster secure;
  private static Cluster plain;
  private static String token;
  private static String plainToken;
  private static String onlyAuthority;

  @TempDir Path folder;

  private final List<Program> started = new ArrayList<>();

  @BeforeAll
  static void startClusters() throws Exception {
    Tools.require("jq", "jq");
    Tools.require("ruby", "ruby");
    secure = ClientCluster.startClosed(root, 1);
    plain = ClientCluster.start(root.resolve("plain"), 1);
    token = createAlice(root);
    plainToken = createAlice(root.resolve("plain"));
    Path authority = Files.createDirectory(root.resolve("authority"));
    Files.copy(root.resolve("alice/ca.crt"), authority.resolve("ca.crt"));
    onlyAuthority = "LOCKSTEP_CERTS=" + authority;
  }

  /** Returns her token. */
  private static String createAlice(Path cluster) {
    Lockstep.Builder builder = Lockstep.builder().environment(Map.of()).timeout(Program.BOUND);
    try (Lockstep admin =
        builder.settings().withSocket(cluster.resolve("nodes/n1/admin.sock")).connect()) {
      AccessControl access = admin.admin().access();
      access.putRole(
          "holder",
          List.of(
              Permission.onAll(Permission.Kind.LOCK, Permission.Verb.WRITE),
              Permission.onAll(Permission.Kind.KEY, Permission.Verb.WRITE)));
      access.putUser("alice", List.of("holder"));
      return access.newToken("alice").issue().secret();
    }
  }

  @AfterAll
  static void stopClusters() {
    for (Cluster cluster : new Cluster[] {secure, plain}) {
      if (cluster != null) {
        cluster.close();
      }
    }
  }

  @AfterEach
  void endHolders() {
    started.forEach(Program::close);
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void holderWorksWithTheCertificateOfAUser(String script) throws Exception {
    Path certificates = Files.createSymbolicLink(folder.resolve("a b:c"), root.resolve("alice"));

    assertWorks(start(script, at("127.0.0.1", secure), "LOCKSTEP_CERTS=" + certificates));
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void holderWorksWithATokenFromTheVariableOrFromAFile(String script) throws Exception {
    Path file = Files.writeString(folder.resolve("token"), token + "\r\n");
    String endpoint = at("127.0.0.1", secure);

    assertWorks(start(script, endpoint, onlyAuthority, "LOCKSTEP_AUTH_TOKEN=" + token));
    assertWorks(start(script, endpoint, onlyAuthority, "LOCKSTEP_AUTH_TOKEN_FILE=" + file));
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void holderWithoutCredentialsPrintsTheRefusal(String script) throws Exception {
    start(script, at("127.0.0.1", secure), onlyAuthority).failsWith("\"status\":401");
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void missingFileEndsTheHolderAndNamesItsVariable(String script) throws Exception {
    for (String variable : List.of("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN_FILE")) {
      start(script, at("127.0.0.1", secure), variable + "=missing").failsWith(variable + " has no");
    }
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void holderWithoutTheAuthorityNamesItAsTheCause(String script) throws Exception {
    awaitError(start(script, at("https://127.0.0.1", secure)), "ca.crt in LOCKSTEP_CERTS");
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void tokenMeansHttpsForAnotherHostAndTheErrorSaysToWriteHttp(String script) throws Exception {
    Program holder = start(script, at(OTHER_HOST, plain), "LOCKSTEP_AUTH_TOKEN=" + token);

    awaitError(holder, "write the endpoint with http://");
    assertTrue(holder.errors().contains("https://" + OTHER_HOST), holder.log());
    assertFalse(holder.errors().contains(token), holder.log());
  }

  @ParameterizedTest
  @FieldSource("SCRIPTS")
  void tokenTravelsWithoutTlsToLoopbackOrAfterHttp(String script) throws Exception {
    for (String host : List.of("127.0.0.1", "http://" + OTHER_HOST)) {
      assertWorks(start(script, at(host, plain), "LOCKSTEP_AUTH_TOKEN=" + plainToken));
    }
  }

  private static void assertWorks(Program holder) throws Exception {
    assertTrue(holder.ok().startsWith("step 1 with token"), holder.log());
    assertEquals(0, holder.errors().lines().filter(line -> line.contains("release")).count());
  }

  private static void awaitError(Program holder, String text) {
    holder.awaitWhileAlive(text, () -> holder.errors().contains(text));
  }

  private static String at(String host, Cluster cluster) {
    return "LOCKSTEP_ENDPOINTS=" + host + ":" + cluster.endpoints().getFirst().getPort();
  }

  private Program start(String script, String... variables) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-i", "PATH=" + System.getenv("PATH")));
    arguments.addAll(List.of(variables));
    arguments.add("TTL=120");
    String lock = folder.getFileName().toString();
    arguments.addAll(List.of(Tab.ROOT.resolve("examples").resolve(script).toString(), lock, "1"));
    started.add(new Program(folder, Path.of("/usr/bin/env"), arguments));
    return started.getLast();
  }
}
