package io.lockstep.kv;

import static io.lockstep.kv.TestSession.delete;
import static io.lockstep.kv.TestSession.newNode;
import static io.lockstep.kv.TestSession.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeStep.Create;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.random.TreeGenerator;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): nodes, their ACLs and their events. */
class ContractTreeTest {
  private static final Identity ANN = new Identity("digest", "ann:secret");
  private static final AclEntry OWN = new AclEntry(AclEntry.ALL, new Identity("auth", ""));

  private final TestMachine cluster = TestMachine.newest();
  private final TestSession client = TestSession.open(cluster);

  @Test
  void newTreeHasTheNodesOfANewZooKeeper() {
    assertEquals(
        new Stat(
            /* czxid= */ 0,
            /* mzxid= */ 0,
            /* ctime= */ 0,
            /* mtime= */ 0,
            /* version= */ 0,
            /* cversion= */ -1,
            /* aversion= */ 0,
            /* ephemeralOwner= */ 0,
            /* dataLength= */ 0,
            /* numChildren= */ 1,
            /* pzxid= */ 0),
        client.stat("/"));
    assertEquals(
        new Stat(
            /* czxid= */ 0,
            /* mzxid= */ 0,
            /* ctime= */ 0,
            /* mtime= */ 0,
            /* version= */ 0,
            /* cversion= */ -2,
            /* aversion= */ 0,
            /* ephemeralOwner= */ 0,
            /* dataLength= */ 0,
            /* numChildren= */ 2,
            /* pzxid= */ 0),
        client.stat("/zookeeper"));
    assertEquals(
        new Stat(
            /* czxid= */ 0,
            /* mzxid= */ 0,
            /* ctime= */ 0,
            /* mtime= */ 0,
            /* version= */ 0,
            /* cversion= */ 0,
            /* aversion= */ -1,
            /* ephemeralOwner= */ 0,
            /* dataLength= */ 0,
            /* numChildren= */ 0,
            /* pzxid= */ 0),
        client.stat("/zookeeper/config"));
    assertEquals(Bytes.EMPTY, tree().node("/zookeeper/config").data());
    assertEquals(TreeError.NO_AUTH, client.error(setData("/zookeeper/config", 1)));
    assertEquals(TreeError.NODE_EXISTS, client.error(newNode("/")));
    for (String path : List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
      assertEquals(TreeError.BAD_ARGUMENTS, client.error(delete(path)));
    }
  }

  @Test
  void statCountsEachChange() {
    cluster.leaderWallMillis = 5_000;
    long created = client.apply(newNode("/a")).revision();
    client.apply(newNode("/a/x"));
    client.apply(delete("/a/x"));
    var numbered = client.apply(newNode("/a/", Create.EPHEMERAL_SEQUENTIAL));
    cluster.leaderWallMillis = 6_000;
    long changed = client.apply(setData("/a", 7)).revision();
    client.apply(new TreeStep.SetAcl("/a", Acl.OPEN.entries(), 0));

    assertEquals("/a/0000000001", numbered.steps().getFirst().path());
    assertEquals(client.id(), client.stat("/a/0000000001").ephemeralOwner());
    assertEquals(
        new Stat(
            created,
            changed,
            /* ctime= */ 5_000,
            /* mtime= */ 6_000,
            /* version= */ 1,
            /* cversion= */ 3,
            /* aversion= */ 1,
            /* ephemeralOwner= */ 0,
            /* dataLength= */ 7,
            /* numChildren= */ 1,
            numbered.revision()),
        client.stat("/a"));
  }

  @Test
  void stepWithTwoFaultsGetsTheErrorThatZooKeeperFindsFirst() {
    client.as(ANN).apply(newNode("/a"), newNode("/a/e", Create.EPHEMERAL), newNode("/own", OWN));

    assertEquals(TreeError.BAD_VERSION, client.error(new TreeStep.Delete("/a", 7)));
    assertEquals(TreeError.NOT_EMPTY, client.error(delete("/a")));
    assertEquals(TreeError.INVALID_ACL, client.error(newNode("/none/x", OWN)));
    assertEquals(TreeError.NO_NODE, client.error(newNode("/none/..")));
    assertEquals(TreeError.NO_AUTH, client.error(newNode("/own/..")));
    assertEquals(TreeError.NO_AUTH, client.error(delete("/own/none")));
    assertEquals(TreeError.BAD_ARGUMENTS, client.error(newNode("/a/e/..")));
    assertEquals(TreeError.NO_CHILDREN_FOR_EPHEMERALS, client.error(newNode("/a/e/x")));
    assertEquals(TreeError.NO_NODE, client.error(delete("/a/")));
    assertEquals(TreeError.BAD_ARGUMENTS, client.error(setData("/a/", 0)));
  }

  @Test
  void pathsFollowZooKeepersRules() {
    for (String path :
        List.of("", "a", "//", "/.", "/..", "/\0", "/\u001f", "/\u0085", "/\ue000", "/\ufffd")) {
      assertEquals(TreeError.BAD_ARGUMENTS, client.error(newNode(path)), path);
      assertEquals(path.isEmpty(), client.exists(path), path);
    }
    for (String path : List.of("/...", "/.a", "/a.", "/ ", "/\u00a0", "/\uf900")) {
      assertEquals(path, client.apply(newNode(path)).steps().getFirst().path());
    }
  }

  @Test
  void namesOfChildrenAreWholeBelowAPathThatIsNotAscii() {
    String parent = "/\u00e4\u20ac";
    client.apply(newNode(parent), newNode(parent + "/a"), newNode(parent + "/\u00e9"));

    assertEquals(List.of("a", "\u00e9"), ChildNames.page(tree(), parent, null, 9));
    assertEquals(List.of("\u00e9"), ChildNames.page(tree(), parent, "a", 9));
  }

  @Test
  void multiHasOneRevisionAndAnEventForEachStep() {
    long before = cluster.revision();
    assertEquals(
        new WriteOutcome.Refused(before, 1, TreeError.NO_NODE),
        client.write(newNode("/a"), delete("/none"), newNode("/b")));
    assertFalse(client.exists("/a"));

    var applied =
        client.apply(newNode("/a"), setData("/a", 1), new TreeStep.Check("/a", 1), delete("/a"));

    assertEquals(before + 1, applied.revision());
    assertEquals(1, applied.steps().get(1).stat().version());
    assertEquals(
        List.of(ZnodeChange.CREATED, ZnodeChange.DATA_SET, ZnodeChange.DELETED),
        lastEvents().stream().map(ZnodeEvent::change).toList());
  }

  @Test
  void refusedWriteDoesNotStopTheWritesBehindIt() {
    long before = cluster.revision();
    List<WriteOutcome> outcomes =
        client.write(
            List.of(
                TreeWrite.of(newNode("/a")),
                TreeWrite.of(newNode("/a")),
                TreeWrite.of(setData("/a", 1))));

    assertEquals(new WriteOutcome.Refused(before + 1, 0, TreeError.NODE_EXISTS), outcomes.get(1));
    assertEquals(before + 2, outcomes.get(2).revision());
  }

  @Test
  void eventHasTheAclsOfNodeAndParentAndItsAuthor() {
    client.as(ANN).apply(newNode("/own", OWN), newNode("/own/open"));
    ZnodeEvent event = lastEvents().getLast();

    assertTrue(event.acl().allows(AclEntry.READ, List.of()));
    assertFalse(event.parentAcl().allows(AclEntry.READ, List.of()));
    assertTrue(event.parentAcl().allows(AclEntry.READ, List.of(ANN)));
    assertEquals(client.id(), event.session());
    assertEquals(TestSession.ORIGIN.address(), event.address());
  }

  @Test
  void watchesAndUndoOfKeysIgnoreNodes() {
    long revision = client.apply(newNode("/a")).revision();
    Event event = cluster.events(revision).getFirst();

    assertNull(Topic.of(event));
    assertFalse(new Selection.KeyPrefix(Bytes.EMPTY).selects(event));
    assertEquals(new Result.Reverted(0, 0, 0, 0), cluster.apply(new Command.Undo(revision)));
    assertEquals(
        new Result.Reverted(0, 0, 0, 0),
        cluster.apply(new Command.Revert(Bytes.EMPTY, revision - 1, revision)));
    assertTrue(client.exists("/a"));
  }

  @Test
  void digestsAreHiddenFromReadersAndFromLogs() {
    client.as(ANN).apply(newNode("/a", OWN, new AclEntry(AclEntry.READ, Identity.ANYONE)));
    Acl acl = tree().node("/a").acl();

    assertEquals(ANN, accessWith(ANN).entriesOf("/a", acl).getFirst().identity());
    assertEquals("ann:x", accessWith().entriesOf("/a", acl).getFirst().identity().id());
    Command command = client.as(ANN).command(List.of(TreeWrite.of(delete("/a"))));
    assertFalse((command + " " + lastEvents()).contains("secret"));
  }

  @Test
  void addressesMatchTheirNetworks() {
    assertTrue(matches("10.128.0.0/9", "10.255.0.1"));
    assertFalse(matches("10.128.0.0/9", "10.127.0.1"));
    assertTrue(matches("0.0.0.0/0", "192.168.0.1"));
    assertFalse(matches("0.0.0.0/0", "0:0:0:0:0:0:0:1"));
    assertTrue(matches("::1", "0:0:0:0:0:0:0:1"));
    assertTrue(matches("fe80::/10", "fe80:0:0:0:0:0:0:1%2"));
    assertFalse(matches("fe80::/10", "fec0:0:0:0:0:0:0:1"));
  }

  private boolean matches(String network, String address) {
    AclEntry entry = new AclEntry(AclEntry.READ, new Identity("ip", network));
    TreeStep create = new Create("/n", null, List.of(entry), Create.PERSISTENT_SEQUENTIAL);
    String path = client.apply(create).steps().getFirst().path();
    TreeAccess access = accessWith(new Identity("ip", address));
    return access.read(tree(), TreeAccess.Action.READ, path) instanceof Tree.Found;
  }

  private static TreeAccess accessWith(Identity... identities) {
    return new TreeAccess(AccessTable.EMPTY, "u", 0, List.of(identities));
  }

  @Test
  void aclWithAnInvalidIdIsRefused() {
    for (String text :
        List.of(
            "ip 1.2.3",
            "ip 1.2.3.256",
            "ip 1.2.3.4/33",
            "ip 1.2.3.4/",
            "ip :::",
            "ip 1::2::3",
            "ip host",
            "digest ann",
            "digest ann:",
            "digest a:b:c",
            "digest ::",
            "x509 ann",
            "x509 CN=a,",
            "x509 CN=\"a",
            "x509 X=a",
            "world me",
            "sasl ann@a@b",
            "plugin ann",
            "super a")) {
      String[] parts = text.split(" ", 2);
      AclEntry entry = new AclEntry(AclEntry.ALL, new Identity(parts[0], parts[1]));
      assertEquals(TreeError.INVALID_ACL, client.error(newNode("/a", entry)), text);
    }
    Identity subject = new Identity("x509", "CN=a\\, b, O=\"c, d\"+1.2.3=e");
    client.apply(newNode("/a", new AclEntry(AclEntry.ALL, subject)));
    client.as(subject).apply(setData("/a", 1));
  }

  @Test
  void containerEndsTwoSecondsAfterItsLastChild() {
    client.apply(newNode("/unused", Create.CONTAINER), newNode("/box", Create.CONTAINER));
    client.apply(newNode("/box/x"), delete("/box/x"));

    assertEquals(cluster.now + 2_000, cluster.machine.nextDueMillis());
    cluster.after(2_000).tick();
    assertTrue(client.exists("/box"));
    cluster.after(1).tick();
    assertFalse(client.exists("/box"));
    assertTrue(client.exists("/unused"));
  }

  @Test
  void nodeEndsWhenItsDataIsOlderThanItsTtl() {
    assertEquals(TreeError.BAD_ARGUMENTS, client.error(withTtl("/a", 0)));
    assertEquals(TreeError.BAD_ARGUMENTS, client.error(withTtl("/a", 1L << 40)));
    client.apply(withTtl("/a", 500), withTtl("/parent", 500), newNode("/parent/x"));
    client.apply(withTtl("/longest", (1L << 40) - 1));
    cluster.after(400);
    client.apply(setData("/a", 1));

    cluster.after(500).tick();
    assertTrue(client.exists("/a"));
    cluster.after(1).tick();
    assertFalse(client.exists("/a"));
    assertTrue(client.exists("/parent"));
  }

  static TreeStep withTtl(String path, long millis) {
    return new Create(path, null, Acl.OPEN.entries(), Create.WITH_TTL, millis);
  }

  @Test
  void fullQuotaRefusesEachGrowingWriteButNoDeleteOpenResumeOrClose() {
    client.apply(newNode("/a"), newNode("/b"), newNode("/e", Create.EPHEMERAL));
    cluster.setLimit(Limit.QUOTA_BYTES, 1);

    List<WriteOutcome> outcomes =
        client.write(
            List.of(TreeWrite.of(delete("/a"), newNode("/c")), TreeWrite.of(delete("/b"))));

    assertEquals(
        new WriteOutcome.Refused(cluster.revision() - 1, 1, TreeError.QUOTA_EXCEEDED),
        outcomes.getFirst());
    assertEquals(List.of("a", "e", "zookeeper"), ChildNames.page(tree(), "/", null, 9));
    assertInstanceOf(TreeResult.Connected.class, cluster.apply(TestSession.OPEN));
    assertEquals(new Result.Done(), client.resume(TestSession.TIMEOUT).close());
  }

  @Test
  void entryStopsAtItsUsersBudgetForHistory() {
    TwoTeams teams = new TwoTeams(Level.NEWEST);
    teams.limitUsers(QuotaLimit.HISTORY_BYTES, 5_000);
    TestSession session = TestSession.open(teams.cluster);
    Command many = session.command(Collections.nCopies(10, TreeWrite.of(setData("/", 10))));

    var first = assertInstanceOf(TreeResult.Written.class, teams.apply(TwoTeams.GREEDY, many));

    assertEquals(2, first.outcomes().size());
    TwoTeams.assertRefused(QuotaLimit.HISTORY_BYTES, teams.apply(TwoTeams.GREEDY, many));
    assertEquals(2, session.stat("/").version());
  }

  @Test
  void unusedTreeIsNotInTheHashOrTheQuota() {
    assertFalse(tree().isUnused());
    client.close();
    assertTrue(tree().isUnused());
    assertEquals(0, tree().weightBytes());
    assertEquals(Tree.INITIAL, Chunks.restored(Chunks.of(cluster.machine)).view().tree());
    assertEquals(new Failure.LevelTooLow(Level.FIFTH), new TestMachine().apply(TestSession.OPEN));
  }

  @Test
  void damagedRequestsLeaveAStateThatASnapshotKeeps() {
    SplittableRandom random = new SplittableRandom(1);
    TreeGenerator generator = new TreeGenerator(random);
    for (int i = 0; i < 5_000; i++) {
      byte[] payload = RequestCodec.encode(new Request("ann", null, generator.next())).toArray();
      if (i % 2 == 0) {
        payload[random.nextInt(1, payload.length)] ^= (byte) (1 << random.nextInt(8));
      }
      generator.learn(cluster.after(10).entry(EntryKind.COMMAND, Bytes.wrap(payload)).result());
    }

    assertTrue(cluster.revision() > 500, () -> "revision " + cluster.revision());
    assertEquals(
        cluster.view().stateHash(), Chunks.restored(Chunks.of(cluster.machine)).view().stateHash());
  }

  private Tree tree() {
    return cluster.view().tree();
  }

  private List<ZnodeEvent> lastEvents() {
    return cluster.events(cluster.revision()).stream()
        .map(event -> ((Event.OfNode) event).node())
        .toList();
  }
}
