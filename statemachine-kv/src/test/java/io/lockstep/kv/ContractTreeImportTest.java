package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestSession.newNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): the import of nodes. */
class ContractTreeImportTest {
  private static final List<AclEntry> OPEN = Acl.OPEN.entries();
  private static final Identity ANN = new Identity("digest", "ann:hash");
  private static final List<AclEntry> ANNS = List.of(new AclEntry(AclEntry.ALL, ANN));

  private final TestMachine cluster = TestMachine.newest();

  @BeforeEach
  void raiseRevision() {
    cluster.apply(new Command.RaiseRevision(1_000));
  }

  private static ImportedNode node(String path, Bytes data, List<AclEntry> acl, int children) {
    return new ImportedNode(
        path,
        data,
        acl,
        /* czxid= */ 10,
        /* mzxid= */ 20,
        /* pzxid= */ 30,
        /* ctime= */ 40,
        /* mtime= */ 50,
        /* version= */ 6,
        /* aversion= */ 7,
        children,
        /* childrenCreated= */ 900,
        /* isAncestor= */ false);
  }

  private static ImportedNode node(String path, int children) {
    return node(path, b("data"), OPEN, children);
  }

  private static ImportedNode ancestor(String path, List<AclEntry> acl) {
    return new ImportedNode(
        path,
        Bytes.EMPTY,
        acl,
        /* czxid= */ 0,
        /* mzxid= */ 0,
        /* pzxid= */ 30,
        /* ctime= */ 0,
        /* mtime= */ 0,
        /* version= */ 0,
        /* aversion= */ 1,
        /* children= */ 1,
        /* childrenCreated= */ 5,
        /* isAncestor= */ true);
  }

  private Result send(List<Identity> identities, ImportedNode... nodes) {
    return cluster.apply(new ImportNodes(new ImportBatch("10.0.0.1", identities, List.of(nodes))));
  }

  private int written(ImportedNode... nodes) {
    return assertInstanceOf(TreeResult.Imported.class, send(List.of(), nodes)).written();
  }

  private ImportState refusal(ImportedNode... nodes) {
    long before = cluster.view().tree().digest();
    Result result = send(List.of(), nodes);
    assertEquals(before, cluster.view().tree().digest());
    return assertInstanceOf(Failure.ImportRefused.class, result).state();
  }

  private Znode present(String path) {
    return cluster.view().tree().node(path);
  }

  @Test
  void nodesKeepTheirStatAndTheirNumbersGoOn() {
    assertEquals(2, written(node("/a", 2), node("/a/x", 0)));
    assertEquals(1, written(node("/a/y", 0)));

    assertEquals(
        new Stat(
            /* czxid= */ 10,
            /* mzxid= */ 20,
            /* ctime= */ 40,
            /* mtime= */ 50,
            /* version= */ 6,
            /* cversion= */ 1_798,
            /* aversion= */ 7,
            /* ephemeralOwner= */ 0,
            /* dataLength= */ 4,
            /* numChildren= */ 2,
            /* pzxid= */ 30),
        present("/a").stat());
    TreeStep next = newNode("/a/n", TreeStep.Create.PERSISTENT_SEQUENTIAL);
    assertEquals("/a/n0000000900", TestSession.open(cluster).apply(next).steps().get(0).path());
  }

  @Test
  void repeatedBatchChangesNothing() {
    written(node("/a", 2), node("/a/x", 0));
    long revision = cluster.revision();

    assertEquals(0, written(node("/a", 2), node("/a/x", 0)));
    assertEquals(revision, cluster.revision());
    assertEquals(1, written(node("/a", 2), node("/a/x", 0), node("/a/y", 0)));
  }

  @Test
  void differentNodeRefusesTheWholeBatch() {
    written(node("/a", 0), node("/b", 0));
    TestSession.open(cluster).apply(newNode("/b/later"));

    assertEquals(ImportState.DIFFERENT, refusal(node("/new", 0), node("/a", b("other"), OPEN, 0)));
    assertEquals(ImportState.DIFFERENT, refusal(node("/a", b("data"), ANNS, 0)));
    assertEquals(ImportState.DIFFERENT, refusal(node("/b", 0)));
  }

  @Test
  void invalidNodesAreRefused() {
    TestSession.open(cluster).apply(newNode("/e", TreeStep.Create.EPHEMERAL));
    long future = cluster.revision() + 1;
    Bytes large = Bytes.wrap(new byte[TreeLimits.LARGE_DATA_BYTES_MAX + 1]);

    for (String path : List.of("", "a", "/a/", "/a\0", "/zookeeper", "/zookeeper/quota/a")) {
      assertEquals(ImportState.BAD_PATH, refusal(node(path, 0)), path);
    }
    for (String scheme : List.of("plugin", "auth", "ip")) {
      List<AclEntry> acl = List.of(new AclEntry(1, new Identity(scheme, "ann")));
      assertEquals(ImportState.BAD_ACL, refusal(node("/a", null, acl, 0)), scheme);
    }
    assertEquals(ImportState.TOO_LARGE, refusal(node("/a", large, OPEN, 0)));
    assertEquals(ImportState.NO_PARENT, refusal(node("/none/a", 0)));
    assertEquals(ImportState.NO_PARENT, refusal(node("/e/a", 0)));
    assertEquals(ImportState.BAD_STAT, refusal(node("/a", 901)));
    for (int field = 0; field < 9; field++) {
      assertEquals(ImportState.BAD_STAT, refusal(withField(field, -1)), "field " + field);
    }
    assertEquals(ImportState.BAD_STAT, refusal(withField(0, future)));
    assertEquals(ImportState.FUTURE_ZXID, refusal(withField(1, future)));
    assertEquals(ImportState.FUTURE_ZXID, refusal(withField(2, future)));
  }

  private static ImportedNode withField(int field, long value) {
    long[] n = new long[9];
    n[field] = value;
    return new ImportedNode(
        "/a",
        null,
        OPEN,
        n[0],
        n[1],
        n[2],
        n[3],
        n[4],
        (int) n[5],
        (int) n[6],
        (int) n[7],
        (int) n[8],
        false);
  }

  @Test
  void protectedParentAdmitsOnlyTheChildrenThatItCameWith() {
    written(node("/a", null, ANNS, 1));
    TestMachine restored = cluster.restored(0);

    assertEquals(1, written(node("/a/x", 0)));
    assertEquals(ImportState.DENIED, refusal(node("/a/y", 0)));
    assertEquals(new TreeResult.Imported(1), send(List.of(ANN), node("/a/y", 0)));
    assertEquals(1, restored.view().tree().node("/a").children().awaited());
  }

  @Test
  void clientCannotTestAGuessOfDataThatItMayNotRead() {
    written(node("/a", b("secret"), ANNS, 0));
    ImportedNode guess = node("/a", b("guess!"), ANNS, 0);

    assertEquals(0, written(guess));
    assertEquals(b("secret"), present("/a").data());
    assertEquals(new Failure.ImportRefused(0, ImportState.DIFFERENT), send(List.of(ANN), guess));
  }

  @Test
  void emptyRootTakesTheAclOfTheSourceAndNeverAWiderOne() {
    assertEquals(2, written(ancestor("/", ANNS), node("/a", 0)));
    assertEquals(ANNS, present("/").acl().entries());
    assertEquals(5, present("/").children().created());

    send(List.of(ANN), ancestor("/", OPEN), node("/b", 0));
    assertEquals(ANNS, present("/").acl().entries());
    assertEquals(3, present("/").children().count());
  }

  @Test
  void ancestorThatAllowsMoreThanInTheSourceIsRefused() {
    TestSession.open(cluster).apply(newNode("/shared"));

    assertEquals(ImportState.DIFFERENT, refusal(ancestor("/", ANNS)));
    assertEquals(ImportState.DIFFERENT, refusal(ancestor("/shared", ANNS)));
    assertEquals(1, written(ancestor("/", OPEN), ancestor("/shared", OPEN), node("/shared/a", 0)));
    assertEquals(cluster.revision(), present("/shared").children().pzxid());
  }

  @Test
  void historyHasEachNodeOnlyWhileASessionCanWatch() {
    written(node("/a", 1), node("/a/x", 0));
    assertEquals(1, cluster.events(cluster.revision()).size());

    TestSession.open(cluster);
    long before = cluster.view().events().weightBytes();
    written(node("/b", 1), node("/b/x", Bytes.wrap(new byte[100_000]), OPEN, 0));
    assertEquals(2, cluster.events(cluster.revision()).size());
    assertTrue(cluster.view().events().weightBytes() - before < 2_000);
  }

  @Test
  void batchAboveTheQuotaIsRefused() {
    cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20);
    ImportedNode[] nodes =
        IntStream.range(0, 11)
            .mapToObj(i -> node("/n" + i, Bytes.wrap(new byte[100_000]), OPEN, 0))
            .toArray(ImportedNode[]::new);

    assertInstanceOf(Failure.QuotaExceeded.class, send(List.of(), nodes));
    assertNull(present("/n0"));
  }

  @Test
  void importNeedsTheFifthLevel() {
    Command command = new ImportNodes(new ImportBatch("", List.of(), List.of()));
    assertEquals(new Failure.LevelTooLow(5), new TestMachine().apply(command));
  }
}
