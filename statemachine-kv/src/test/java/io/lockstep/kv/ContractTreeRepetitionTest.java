package io.lockstep.kv;

import static io.lockstep.kv.TestSession.newNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep.Create;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.tree.Session;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): a node may submit the writes of a connection again. */
class ContractTreeRepetitionTest {
  private final TestMachine cluster = TestMachine.newest();
  private final TestSession client = TestSession.open(cluster);

  private Result numbered(TestSession session, long sequence, int writes) {
    TreeWrite create = TreeWrite.of(newNode("/n-", Create.PERSISTENT_SEQUENTIAL));
    return cluster.apply(
        new Command.WriteTree(
            session.id(),
            session.connection(),
            sequence,
            List.of(),
            Collections.nCopies(writes, create)));
  }

  @Test
  void repeatedCommandGetsItsFirstResultAndWritesNothing() {
    Result first = numbered(client, 1, 100);
    long revision = cluster.revision();
    assertEquals(first, numbered(client, 1, 100));
    assertEquals(revision, cluster.revision());
    numbered(client, 2, 1);
    assertEquals(new Failure.RequestSuperseded(), numbered(client, 1, 100));
    assertEquals(revision + 1, cluster.revision());
    numbered(client.resume(TestSession.TIMEOUT), 1, 1);
    assertEquals(revision + 2, cluster.revision());
  }

  @Test
  void fullQuotaStoresOnlyTheNumberOfALongResult() {
    cluster.setLimit(Limit.QUOTA_BYTES, 1);
    assertInstanceOf(TreeResult.Written.class, numbered(client, 1, 1_000));
    assertEquals(Session.WEIGHT_BYTES, cluster.view().tree().session(client.id()).weightBytes());
    assertEquals(new Failure.RequestSuperseded(), numbered(client, 1, 1_000));
    assertEquals(numbered(client, 2, 1), numbered(client, 2, 1));
  }
}
