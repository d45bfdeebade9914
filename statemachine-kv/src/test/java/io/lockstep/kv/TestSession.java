package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.tree.Acl;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** One connection of a ZooKeeper session to a {@link TestMachine}. */
record TestSession(TestMachine cluster, long id, long connection, List<Identity> identities) {
  static final Bytes PASSWORD = b("p".repeat(TreeLimits.PASSWORD_HASH_BYTES));
  static final SessionOrigin ORIGIN = new SessionOrigin("10.0.0.1:5000", "n1");

  /** The timeout of each new session, and how long it lives after a renewal. */
  static final int TIMEOUT = 10_000;

  static final long TTL = 13_000;

  static final Command OPEN = new Command.OpenSession(TIMEOUT, PASSWORD, ORIGIN);

  static TestSession open(TestMachine cluster) {
    long id = cluster.apply(TreeResult.Connected.class, OPEN).session();
    return new TestSession(cluster, id, 1, List.of());
  }

  TestSession resume(int timeout) {
    Command resume = new Command.ResumeSession(id, timeout, PASSWORD, ORIGIN);
    long number = cluster.apply(TreeResult.Connected.class, resume).connection();
    return new TestSession(cluster, id, number, List.of());
  }

  TestSession as(Identity... client) {
    return new TestSession(cluster, id, connection, List.of(client));
  }

  RenewalResult renew() {
    Command renew = new Command.Renew(List.of(new Renewal.OfSession(id, connection)));
    return cluster.apply(Result.Renewed.class, renew).results().getFirst();
  }

  Result close() {
    return cluster.apply(new Command.CloseSession(id, connection));
  }

  static TreeStep newNode(String path, int flags) {
    return new TreeStep.Create(path, b("data"), Acl.OPEN.entries(), flags);
  }

  static TreeStep newNode(String path) {
    return newNode(path, TreeStep.Create.PERSISTENT);
  }

  static TreeStep newNode(String path, AclEntry... acl) {
    return new TreeStep.Create(path, null, List.of(acl), TreeStep.Create.PERSISTENT);
  }

  static TreeStep delete(String path) {
    return new TreeStep.Delete(path, TreeStep.ANY_VERSION);
  }

  static TreeStep setData(String path, int bytes) {
    return new TreeStep.SetData(path, Bytes.wrap(new byte[bytes]), TreeStep.ANY_VERSION);
  }

  Command command(List<TreeWrite> writes) {
    return new Command.WriteTree(id, connection, identities, writes);
  }

  List<WriteOutcome> write(List<TreeWrite> writes) {
    return cluster.apply(TreeResult.Written.class, command(writes)).outcomes();
  }

  WriteOutcome write(TreeStep... steps) {
    return write(List.of(TreeWrite.of(steps))).getFirst();
  }

  WriteOutcome.Applied apply(TreeStep... steps) {
    WriteOutcome outcome = write(steps);
    return assertInstanceOf(WriteOutcome.Applied.class, outcome, outcome::toString);
  }

  TreeError error(TreeStep... steps) {
    return assertInstanceOf(WriteOutcome.Refused.class, write(steps)).error();
  }

  boolean exists(String path) {
    return cluster.view().tree().node(path) != null;
  }

  Stat stat(String path) {
    return cluster.view().tree().node(path).stat();
  }
}
