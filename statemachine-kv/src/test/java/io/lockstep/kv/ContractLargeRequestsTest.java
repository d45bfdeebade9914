package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.tree.PartialRequests;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract: a request in parts takes effect once and as a whole, or not at all. */
class ContractLargeRequestsTest {
  private static final int PART = 1 << 20;
  private static final Result ADDED = new TreeResult.PartAdded(true);
  private static final Result REFUSED = new TreeResult.PartAdded(false);

  private final TestMachine cluster = TestMachine.newest();
  private final TestSession client = TestSession.open(cluster);
  private final Bytes whole =
      RequestCodec.encode(
          new Request(
              "ann",
              null,
              client.command(List.of(TreeWrite.of(TestSession.setData("/", 2 * PART))))));

  private Result send(int number) {
    return send(
        new AddPart(
            7,
            whole.length(),
            number * PART,
            whole.slice(number * PART, Math.min(whole.length(), (number + 1) * PART))));
  }

  private Result send(AddPart part) {
    return cluster
        .entry(EntryKind.COMMAND, RequestCodec.encode(new Request(Principal.NODES, null, part)))
        .result();
  }

  @Test
  void lastPartAppliesTheRequestOnceAndForItsOwnUser() {
    assertEquals(ADDED, send(0));
    assertEquals(REFUSED, send(2));
    assertEquals(ADDED, send(1));
    assertEquals(REFUSED, send(1));
    assertEquals(0, client.stat("/").version());
    assertInstanceOf(TreeResult.Written.class, send(2));
    assertEquals(REFUSED, send(2));
    assertEquals(1, client.stat("/").version());
    assertEquals(2 * PART, client.stat("/").dataLength());
    assertEquals("ann", cluster.view().tree().session(client.id()).connection().user());
    assertTrue(cluster.view().tree().partials().isEmpty());
  }

  @Test
  void snapshotKeepsThePartsAndARestoreDropsThem() {
    client.close();
    send(0);
    KvView copy = Chunks.restored(Chunks.of(cluster.machine)).view();
    assertEquals(1, copy.tree().partials().all().size());
    assertEquals(cluster.view().stateHash(), copy.stateHash());
    assertTrue(cluster.restored(0).view().tree().partials().isEmpty());
  }

  @Test
  void abandonedPartsTakeBoundedRoomForABoundedTime() {
    for (int id = 0; id < 4; id++) {
      assertEquals(ADDED, send(new AddPart(id, 16 << 20, 0, Bytes.utf8("a"))));
    }
    assertEquals(REFUSED, send(0));
    cluster.after(PartialRequests.IDLE_MILLIS + 1);
    assertEquals(ADDED, send(0));
  }

  @Test
  void fifthLevelHasNeitherLargeNodesNorTheSchemeSasl() {
    TestMachine fifth = new TestMachine();
    fifth.apply(new Command.RaiseLevel(Level.FIFTH));
    TestSession old = TestSession.open(fifth);
    TreeStep guarded =
        TestSession.newNode("/a", new AclEntry(AclEntry.ALL, new Identity(Identity.SASL, "kafka")));
    assertEquals(TreeError.BAD_ARGUMENTS, old.error(TestSession.setData("/", PART + 1)));
    assertEquals(TreeError.INVALID_ACL, old.error(guarded));
    client.apply(guarded);
  }
}
