package io.lockstep.system.clients.java;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.AccessControl;
import io.lockstep.client.Admin;
import io.lockstep.client.Bytes;
import io.lockstep.client.ClusterLimit;
import io.lockstep.client.ElectionInfo;
import io.lockstep.client.Grant;
import io.lockstep.client.HolderInfo;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lease;
import io.lockstep.client.LeaseInfo;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Permission;
import io.lockstep.client.Permission.Kind;
import io.lockstep.client.Permission.Verb;
import io.lockstep.junit.LockstepNode;
import io.lockstep.ops.node.Curl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Uses a node of its own, because the tests change limits and the mode of permissions. */
@Timeout(120)
class AdminIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static LockstepNode node;
  private static Lockstep client;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    node = LockstepNode.start();
    atSocket("PUT", "/v1/users/boss", "{\"roles\":[\"root\"]}");
    String issued = atSocket("POST", "/v1/users/boss:issue", "{}");
    client = connect(issued.replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1"));
    admin = client.admin();
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  private static Lockstep connect(String token) {
    return Lockstep.builder()
        .environment(Map.of("LOCKSTEP_ENDPOINTS", node.endpoint()))
        .token(token)
        .owner("me")
        .timeout(LONG)
        .build();
  }

  /** Without TLS, only the socket in the node's data directory can create the first user. */
  private static String atSocket(String method, String path, String body) throws Exception {
    String data = node.log().replaceFirst("(?s).*starts with the data in ([^\n]*/data).*", "$1");
    return Curl.administrate(Path.of(data), method, path, body);
  }

  private static void assertCode(String code, Executable call) {
    assertEquals(code, assertThrows(LockstepException.class, call).code());
  }

  @Test
  void tokenHasThePermissionsOfItsRoleUntilItIsRevoked() {
    AccessControl access = admin.access();
    access.putRole("app", List.of(Permission.onPrefix(Kind.KEY, "app/", Verb.READ, Verb.WRITE)));
    access.putUser("ann", List.of("app", "root"));
    var issued =
        access.newToken("ann").label("ci").ttl(Duration.ofHours(1)).roles(List.of("app")).issue();
    access.setMode(AccessControl.Mode.ENFORCE);

    assertEquals(AccessControl.Mode.ENFORCE, access.mode());
    assertFalse(issued.toString().contains(issued.secret()));
    AccessControl.Token token = access.user("ann").orElseThrow().tokens().getFirst();
    assertEquals("ci", token.label());
    assertEquals(List.of("app"), token.roles());
    assertTrue(token.expiresIn().isPresent());
    try (Lockstep ann = connect(issued.secret())) {
      ann.kv().put("app/a", "1");
      assertCode("forbidden", () -> ann.kv().put("other", "1"));
      assertCode("forbidden", () -> ann.admin().access().users());
      access.revokeToken("ann", token.id());
      assertCode("unauthenticated", () -> ann.kv().put("app/a", "2"));
    }
    assertEquals(
        List.of("ann", "boss"), access.users().stream().map(AccessControl.User::name).toList());
    access.deleteUser("ann");
    assertEquals(Optional.empty(), access.user("ann"));
  }

  @Test
  void roleKeepsEachFormOfPermission() {
    Bytes binary = Bytes.of(new byte[] {-5, -1});
    List<Permission> permissions =
        List.of(
            Permission.onName(Kind.KEY, "a", Verb.READ),
            Permission.onPrefix(Kind.LOCK, "b/", Verb.READ, Verb.WRITE),
            new Permission(
                Kind.ELECTION,
                new Permission.Scope.Range(Bytes.of("c"), Optional.of(binary)),
                Set.of(Verb.READ)),
            Permission.onAll(Kind.BACKUP, Verb.READ),
            Permission.onPrefix(Kind.TREE, "/app/", Verb.READ));

    admin.access().putRole("forms", permissions);

    List<AccessControl.Role> roles = admin.access().roles();
    assertTrue(roles.contains(new AccessControl.Role("forms", permissions)), roles::toString);
    admin.access().deleteRole("forms");
    assertCode("name-not-found", () -> admin.access().deleteRole("forms"));
  }

  @Test
  void memberCallsRefuseAnUnknownId() {
    assertEquals("n1", admin.members().list().getFirst().id());
    admin.members().transferLeadership("n1");
    assertCode("member-not-found", () -> admin.members().transferLeadership("n9"));
    assertCode("member-not-found", () -> admin.members().promote("n9"));
    assertCode("member-not-found", () -> admin.members().remove("n9"));
  }

  @Test
  void limitsThatWereReadCanBeChangedAndSet() {
    Map<ClusterLimit, Long> limits = new EnumMap<>(admin.limits());
    limits.put(ClusterLimit.WAITERS_ON_LOCK_MAX, 77L);
    limits.put(ClusterLimit.LEASE_TTL_MAX_MS, 3_600_000L);

    assertEquals(limits, admin.setLimits(limits));
    assertEquals(limits, admin.limits());
  }

  @Test
  void listsShowHoldersAndLeases() throws Exception {
    try (Grant lock = client.lock("list/a").acquire(LONG);
        Leadership leader = client.election("list/b").value("here").campaign(LONG);
        Lease lease = client.leases().grant(LONG, Map.of("job", "x"))) {
      HolderInfo holder = admin.locks("list/").toList().getFirst().holders().getFirst();
      assertEquals(lock.token(), holder.token());
      assertEquals("me", holder.owner());
      assertEquals(Optional.of("boss"), holder.user());
      assertEquals(List.of(), admin.locks("other/").toList());
      ElectionInfo election = admin.elections("").toList().getFirst();
      assertEquals(leader.leaseId(), election.leader().orElseThrow().leaseId());
      assertEquals(Optional.of(Bytes.of("here")), election.value());
      LeaseInfo newest = admin.leases().toList().getLast();
      assertEquals(
          new LeaseInfo(lease.id(), LONG, newest.expiresIn(), 0, Map.of("job", "x")), newest);
    }
  }

  @Test
  void backupReplacesTheFileAndHasTheLastWrite(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("backup"), "old");
    client.kv().put("saved", "the saved value");
    long written = client.kv().get("saved").orElseThrow().modRevision();

    assertTrue(admin.backup(file) >= written);

    assertTrue(new String(Files.readAllBytes(file), UTF_8).contains("the saved value"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }
}
