package io.lockstep.kv;

import static io.lockstep.kv.TestSession.newNode;
import static io.lockstep.kv.TestSession.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeStep.Create;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): the limits of the tree, and the work of one entry. */
class ContractTreeLimitsTest {
  /** Half of the budget of other requests, and the work of the writes before the last. */
  private static final long UNITS_MAX = 275_000_000;

  private final TestMachine cluster = TestMachine.newest();
  private final TestSession client = TestSession.open(cluster);

  private static TreeStep[] times(int count, TreeStep step) {
    return Collections.nCopies(count, step).toArray(TreeStep[]::new);
  }

  /** The work that a command would take now. */
  private long units(Command command) {
    Bytes payload = RequestCodec.encode(new Request("anonymous", null, command));
    Entry entry = new Entry(cluster.nextIndex(), 1, cluster.now, EntryKind.COMMAND, payload);
    State state = ((KvSnapshot) cluster.machine.snapshot()).state();
    return new EntryApplier(new SafetyRules()).apply(state, entry).workUnits();
  }

  @Test
  void valuesAtTheirLimitPassAndLargerOnesGetAnError() {
    String longest = "/" + "a".repeat(TreeLimits.PATH_BYTES_MAX - 1);
    AclEntry[] acl =
        IntStream.rangeClosed(0, TreeLimits.ACL_ENTRIES_MAX)
            .mapToObj(i -> new AclEntry(AclEntry.ALL, new Identity("digest", i + ":x")))
            .toArray(AclEntry[]::new);

    assertEquals(
        TreeError.BAD_ARGUMENTS, client.error(newNode(longest, Create.PERSISTENT_SEQUENTIAL)));
    assertEquals(TreeError.BAD_ARGUMENTS, client.error(newNode("/" + "\u00e9".repeat(8_192))));
    assertEquals(
        TreeError.BAD_ARGUMENTS, client.error(setData("/", TreeLimits.LARGE_DATA_BYTES_MAX + 1)));
    assertEquals(TreeError.INVALID_ACL, client.error(newNode("/a", acl)));
    assertEquals(
        TreeError.BAD_ARGUMENTS, client.error(times(TreeLimits.STEPS_MAX + 1, setData("/", 0))));
    client.apply(newNode(longest), setData(longest, TreeLimits.DATA_BYTES_MAX));
    client.apply(newNode("/a", List.of(acl).subList(1, acl.length).toArray(AclEntry[]::new)));
  }

  @Test
  @InGroup(Group.SIMULATION)
  void hundredThousandChildrenAreListedInPages() {
    client.apply(newNode("/q"), newNode("/q-b"), newNode("/q-b/x"));
    for (int i = 0; i < 5; i++) {
      client.apply(times(TreeLimits.STEPS_MAX, newNode("/q/n-", Create.PERSISTENT_SEQUENTIAL)));
    }
    Tree tree = cluster.view().tree();
    List<String> names = new ArrayList<>(ChildNames.page(tree, "/q", null, 1_000));
    for (int i = 1; i < 100; i++) {
      names.addAll(ChildNames.page(tree, "/q", names.getLast(), 1_000));
    }

    assertEquals(100_000, names.stream().distinct().count());
    assertEquals("n-0000099999", names.getLast());
    assertEquals(List.of(), ChildNames.page(tree, "/q", names.getLast(), 1_000));
    assertEquals(100_000, tree.countBelow("/q"));
  }

  @Test
  void entryStopsEarlyAndLeavesItsOtherWritesUndone() {
    TreeWrite write = TreeWrite.of(times(50, setData("/", 0)));

    int done = client.write(Collections.nCopies(TreeLimits.WRITES_MAX, write)).size();

    assertTrue(done > 1 && done < TreeLimits.STEPS_MAX / 50, () -> done + " writes");
    assertEquals(50 * done, client.stat("/").version());
  }

  @Test
  void checkOfAnAclCostsMoreWithLongIds() {
    assertTrue(unitsOfAclCheck("/long", 1_000) > 10 * unitsOfAclCheck("/short", 1));
  }

  private long unitsOfAclCheck(String path, int nameLength) {
    List<Identity> all =
        IntStream.range(0, TreeLimits.ACL_ENTRIES_MAX)
            .mapToObj(i -> new Identity("digest", "x".repeat(nameLength) + ":" + i))
            .toList();
    client.apply(
        newNode(
            path,
            all.stream().map(one -> new AclEntry(AclEntry.ALL, one)).toArray(AclEntry[]::new)));
    TestSession known =
        client.as(all.subList(0, TreeLimits.IDENTITIES_MAX).toArray(Identity[]::new));
    return units(known.command(List.of(TreeWrite.of(setData(path, 0)))));
  }

  @Test
  void writeThatExceedsTheMeterIsRefusedAsAWhole() {
    TestSession known =
        client.as(
            IntStream.range(0, TreeLimits.IDENTITIES_MAX)
                .mapToObj(i -> new Identity("digest", "x".repeat(1_000) + ":" + i))
                .toArray(Identity[]::new));
    List<AclEntry> own = List.of(new AclEntry(AclEntry.ALL, new Identity("auth", "")));
    TreeStep[] steps = times(5_000, new Create("/n", null, own, Create.PERSISTENT_SEQUENTIAL));

    assertTrue(units(known.command(List.of(TreeWrite.of(steps)))) < UNITS_MAX);
    assertEquals(TreeError.BAD_ARGUMENTS, known.error(steps));
    assertEquals(1, client.stat("/").numChildren());
  }

  @Test
  @InGroup(Group.SIMULATION)
  void sessionWithTheMostNodesEndsInBoundedWorkAndStoresTheParentsAclOnce() {
    AclEntry large = new AclEntry(AclEntry.READ, new Identity("digest", "a:" + "x".repeat(1_000)));
    client.apply(newNode("/p", Acl.OPEN.entries().getFirst(), large));
    TreeStep ephemeral = newNode("/p/", Create.EPHEMERAL_SEQUENTIAL);
    for (int i = 0; i < 5; i++) {
      client.apply(times(TreeLimits.EPHEMERALS_MAX / 5, ephemeral));
    }
    assertEquals(TreeError.QUOTA_EXCEEDED, client.error(ephemeral));
    assertTrue(units(new Command.CloseSession(client.id(), 1)) < UNITS_MAX);

    client.close();

    long bytes = cluster.events(cluster.revision()).stream().mapToLong(Event::weightBytes).sum();
    assertTrue(bytes < 1_000L * TreeLimits.EPHEMERALS_MAX, () -> bytes + " bytes");
    assertEquals(0, client.stat("/p").numChildren());
  }

  @Test
  void dueNodesEndInSteps() {
    client.apply(
        IntStream.range(0, 1_000)
            .mapToObj(i -> ContractTreeTest.withTtl("/" + i, 10))
            .toArray(TreeStep[]::new));

    cluster.after(11).tick();
    assertEquals(201, client.stat("/").numChildren());
    assertEquals(Input.Applied.OVERDUE, cluster.machine.nextDueMillis());
    cluster.tick();
    assertEquals(1, client.stat("/").numChildren());
  }
}
