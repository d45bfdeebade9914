package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestSession.delete;
import static io.lockstep.kv.TestSession.newNode;
import static io.lockstep.kv.TestSession.setData;
import static io.lockstep.kv.command.TreeError.NODE_EXISTS;
import static io.lockstep.kv.command.TreeError.NO_AUTH;
import static io.lockstep.kv.command.TreeError.QUOTA_EXCEEDED;
import static io.lockstep.kv.command.TreeStep.Create.EPHEMERAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.tree.Acl;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): roles and the quotas of users. */
class ContractTreePermissionsTest {
  private static final Failure FORBIDDEN =
      new Failure.SessionRefused(SessionRefusal.OWNER_LOST_RIGHT);

  private final LeaseUsers users = new LeaseUsers(Level.FIFTH);
  private final TestMachine cluster = users.cluster;
  private TestSession session = TestSession.open(cluster);

  @BeforeEach
  void createUsersAndTheirNodes() {
    users.role("ann", writing("/apps/ann"));
    users.role("bob", writing("/apps/bob"));
    users.user("ann", List.of("ann"));
    users.user("bob", List.of("bob"));
    applies(Principal.NODES, newNode("/apps"), newNode("/apps/bob"), newNode("/apps/ann"));
  }

  private static Permission writing(String path) {
    return new Permission(ObjectKind.TREE, TreeAccess.subtree(path), false, true, false);
  }

  private List<WriteOutcome> write(String principal, List<TreeWrite> writes) {
    return users.apply(principal, TreeResult.Written.class, session.command(writes)).outcomes();
  }

  private @Nullable TreeError error(String principal, TreeStep... steps) {
    WriteOutcome outcome = write(principal, List.of(TreeWrite.of(steps))).getFirst();
    return outcome instanceof WriteOutcome.Refused refused ? refused.error() : null;
  }

  private void applies(String principal, TreeStep... steps) {
    assertEquals(null, error(principal, steps));
  }

  private void limit(String user, QuotaLimit limit, long max) {
    Quota quota = new Quota(QuotaSubject.user(user), new TreeMap<>(Map.of(limit, max)));
    users.apply(Principal.NODES, Result.Done.class, new Command.SetQuota(quota));
  }

  private long used(String user, QuotaLimit limit) {
    return cluster.view().usage().of(QuotaSubject.user(user), limit);
  }

  private String owner() {
    return cluster.view().tree().session(session.id()).connection().user();
  }

  @Test
  void permissionForTheTreeNeedsTheFifthLevel() {
    AccessChange put = new AccessChange.PutRole(new Role("r", List.of(writing("/a"))));
    assertEquals(
        new Failure.LevelTooLow(Level.FIFTH),
        new LeaseUsers(Level.FOURTH).apply(Principal.NODES, new Command.ChangeAccess(0, put)));
  }

  @Test
  void eachStepNeedsTheRoleWhetherOrNotItsNodeExists() {
    for (String path : List.of("/apps/bob", "/apps/ann2", "/missing/node")) {
      for (TreeStep step : steps(path)) {
        assertEquals(NO_AUTH, error("ann", step), step::toString);
      }
    }
    applies("ann", steps("/apps/ann/node").toArray(TreeStep[]::new));
  }

  private static List<TreeStep> steps(String path) {
    return List.of(
        newNode(path),
        setData(path, 1),
        new TreeStep.SetAcl(path, Acl.OPEN.entries(), -1),
        new TreeStep.Check(path, -1),
        delete(path));
  }

  @Test
  void refusedStepUndoesItsWriteButDoesNotStopTheNext() {
    List<WriteOutcome> outcomes =
        write(
            "ann",
            List.of(
                TreeWrite.of(newNode("/apps/ann/1"), newNode("/apps/bob/1")),
                TreeWrite.of(newNode("/apps/ann/2"))));

    assertEquals(1, assertInstanceOf(WriteOutcome.Refused.class, outcomes.getFirst()).step());
    assertFalse(session.exists("/apps/ann/1"));
    assertTrue(session.exists("/apps/ann/2"));
  }

  @Test
  void roleMustCoverASequentialNameWithItsNumber() {
    int sequential = TreeStep.Create.PERSISTENT_SEQUENTIAL;
    assertEquals(NO_AUTH, error("ann", newNode("/apps/ann", sequential)));
    applies("ann", newNode("/apps/ann/", sequential));
  }

  @Test
  void creatingAnAncestorSaysThatItExistsButNeverCreatesIt() {
    assertEquals(NODE_EXISTS, error("ann", newNode("/apps")));
    assertEquals(NODE_EXISTS, error("ann", newNode("/")));
    users.role("ann", writing("/other/ann"));
    assertEquals(NO_AUTH, error("ann", newNode("/other")));
  }

  @Test
  void aclMustAllowAWriteUnlessTheUserAdministersTheNode() {
    Identity other = new Identity(Identity.DIGEST, "other:hash");
    applies("ann", newNode("/apps/ann/a", new AclEntry(AclEntry.ALL, other)));
    assertEquals(NO_AUTH, error("ann", setData("/apps/ann/a", 1)));

    KeyRange names = TreeAccess.subtree("/apps/ann");
    users.role("ann", new Permission(ObjectKind.TREE, names, false, true, true));
    applies("ann", setData("/apps/ann/a", 1));
  }

  @Test
  void schemeAuthNamesTheUserInPlaceOfItsDigest() {
    Identity user = Identity.ofUser("ann");
    session = session.as(user, new Identity(Identity.DIGEST, "ann:sha1"));
    applies("ann", newNode("/apps/ann/a", new AclEntry(31, new Identity(Identity.AUTH, ""))));

    assertEquals(
        List.of(new AclEntry(31, user)), cluster.view().tree().node("/apps/ann/a").acl().entries());
  }

  @Test
  void revocationStopsRenewalsAndResumesButKeepsTheNodesUntilTheDeadline() {
    applies("ann", newNode("/apps/ann/lock", EPHEMERAL));
    session = session.resume(TestSession.TIMEOUT);
    assertEquals("ann", owner());
    assertInstanceOf(RenewalResult.Alive.class, session.renew());

    users.user("ann", List.of("bob"));
    cluster.after(TestSession.TTL).tick();

    assertEquals(new RenewalResult.Refused(FORBIDDEN), session.renew());
    assertEquals(
        FORBIDDEN,
        users.apply(
            "ann",
            new Command.ResumeSession(session.id(), 1, TestSession.PASSWORD, TestSession.ORIGIN)));
    assertTrue(session.exists("/apps/ann/lock"));
    cluster.after(1).tick();
    assertFalse(session.exists("/apps/ann/lock"));
  }

  @Test
  void renewalNeedsTheRoleForEachEphemeralNode() {
    users.user("ann", List.of("ann", "bob"));
    applies("ann", delete("/apps/bob"), newNode("/apps/bob", EPHEMERAL));
    applies(
        "ann",
        IntStream.range(0, 2_000)
            .mapToObj(i -> newNode("/apps/ann/" + i, EPHEMERAL))
            .toArray(TreeStep[]::new));
    assertInstanceOf(RenewalResult.Alive.class, session.renew());

    users.user("ann", List.of("ann"));
    assertEquals(new RenewalResult.Refused(FORBIDDEN), session.renew());
    assertEquals(new Result.Done(), session.close());
  }

  @Test
  void newPasswordEndsTheRightsOfALoginWithTheOldOne() {
    users.change(new AccessChange.PutUser("ann", List.of("ann"), b("first hash")));
    String login = cluster.view().access().user("ann").passwordPrincipal().text();
    applies(login, newNode("/apps/ann/lock", EPHEMERAL));

    users.change(new AccessChange.PutUser("ann", List.of("ann"), b("second hash")));

    assertEquals(NO_AUTH, error(login, newNode("/apps/ann/a")));
    assertEquals(new RenewalResult.Refused(FORBIDDEN), session.renew());
  }

  @Test
  void anotherUserGetsASessionOnlyIfItMayWriteItsEphemeralNodes() {
    applies("ann", newNode("/apps/ann/lock", EPHEMERAL));
    assertEquals(NO_AUTH, error("bob", newNode("/apps/bob/a")));
    assertEquals("ann", owner());

    users.user("bob", List.of("ann"));
    applies("bob");
    assertEquals("bob", owner());
    assertEquals(
        List.of(0L, 1L), Stream.of("ann", "bob").map(u -> used(u, QuotaLimit.LEASES)).toList());
  }

  @Test
  void sessionAboveTheQuotaOfLeasesCanOnlyRemove() {
    limit("ann", QuotaLimit.LEASES, 1);
    long first = users.apply("ann", TreeResult.Connected.class, TestSession.OPEN).session();
    users.apply("ann", Failure.QuotaReached.class, TestSession.OPEN);

    assertEquals(QUOTA_EXCEEDED, error("ann"));
    assertEquals(QUOTA_EXCEEDED, error("ann", newNode("/apps/ann/a")));
    applies("ann", delete("/apps/ann"));

    users.apply("ann", Result.Done.class, new Command.CloseSession(first, 1));
    applies("ann", newNode("/apps/ann"));
  }

  @Test
  void lateCopyOfACommandWritesNothingAfterANewOwnerHasReachedItsBudget() {
    limit("bob", QuotaLimit.HISTORY_BYTES, 1 << 20);
    applies("bob", setData("/apps/bob", 1 << 20), setData("/apps/bob", 0));
    Command first = numbered(1, setData("/apps/ann", 1));
    Result written = users.apply("ann", first);
    users.apply("bob", Failure.QuotaReached.class, numbered(2, setData("/apps/bob", 1)));

    assertEquals(written, users.apply("ann", first));
    assertEquals(1, session.stat("/apps/ann").version());
  }

  private Command numbered(long sequence, TreeStep step) {
    return new Command.WriteTree(
        session.id(), session.connection(), sequence, List.of(), List.of(TreeWrite.of(step)));
  }

  @Test
  void nodesCountAgainstObjectBytesUntilTheyShrinkOrGo() {
    limit("ann", QuotaLimit.OBJECT_BYTES, 2_000);
    applies("ann", newNode("/apps/ann/a"), newNode("/apps/ann/e", EPHEMERAL));
    long both = used("ann", QuotaLimit.OBJECT_BYTES);
    applies("ann", setData("/apps/ann/a", 1_004));
    assertEquals(both + 1_000, used("ann", QuotaLimit.OBJECT_BYTES));
    assertEquals(QUOTA_EXCEEDED, error("ann", setData("/apps/ann/e", 1_000)));

    limit("ann", QuotaLimit.OBJECT_BYTES, 1);
    applies("ann", setData("/apps/ann/a", 4));
    assertEquals(both, used("ann", QuotaLimit.OBJECT_BYTES));
    applies("ann", delete("/apps/ann/a"));
    session.close();
    assertEquals(0, used("ann", QuotaLimit.OBJECT_BYTES));
  }

  @Test
  void chargesSurviveASnapshotAndARestoreFreesThoseOfEphemeralNodes() {
    limit("ann", QuotaLimit.OBJECT_BYTES, 100_000);
    applies("ann", newNode("/apps/ann/" + "a".repeat(10_000)));
    long persistent = used("ann", QuotaLimit.OBJECT_BYTES);
    applies("ann", newNode("/apps/ann/e", EPHEMERAL));

    KvView restored = cluster.restored(0).view();

    assertEquals(
        persistent, restored.usage().of(QuotaSubject.user("ann"), QuotaLimit.OBJECT_BYTES));
  }
}
