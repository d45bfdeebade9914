package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.tree.Acl;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A session that writes to the tree of a node, as a connection of a ZooKeeper client does. */
public final class TreeWriter {
  static final String ADDRESS = "10.0.0.7:5000";
  static final int TIMEOUT_MILLIS = 3_600_000;

  /** The header with the credentials {@code ann:secret}. */
  public static final String ANN_HEADER = "Lockstep-Digest: YW5uOnNlY3JldA==";

  /** As ZooKeeper computes it for these credentials. */
  static final Identity ANN = new Identity(Identity.DIGEST, "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=");

  public static final List<AclEntry> ONLY_ANN = List.of(new AclEntry(AclEntry.ALL, ANN));

  private final HttpTestNode node;
  private final long session;

  public TreeWriter(HttpTestNode node) {
    this.node = node;
    Bytes hash = Bytes.utf8("p".repeat(TreeLimits.PASSWORD_HASH_BYTES));
    Command open = new Command.OpenSession(TIMEOUT_MILLIS, hash, new SessionOrigin(ADDRESS, "n1"));
    session = assertInstanceOf(TreeResult.Connected.class, submit(open)).session();
  }

  /** The id of the session, as the API shows it. */
  public String id() {
    return "0x" + Long.toHexString(session);
  }

  static TreeStep node(String path, String data, List<AclEntry> acl, int flags) {
    return new TreeStep.Create(path, Bytes.utf8(data), acl, flags);
  }

  public long create(String path, String data) {
    return create(path, data, Acl.OPEN.entries());
  }

  public long create(String path, String data, List<AclEntry> acl) {
    return write(node(path, data, acl, TreeStep.Create.PERSISTENT));
  }

  public long createEphemeral(String path, List<AclEntry> acl) {
    return write(node(path, "held", acl, TreeStep.Create.EPHEMERAL));
  }

  public long set(String path, String data) {
    return write(new TreeStep.SetData(path, Bytes.utf8(data), TreeStep.ANY_VERSION));
  }

  public long setAcl(String path, List<AclEntry> acl) {
    return write(new TreeStep.SetAcl(path, acl, TreeStep.ANY_VERSION));
  }

  public long delete(String path) {
    return write(new TreeStep.Delete(path, TreeStep.ANY_VERSION));
  }

  /** Applies the steps with the identity {@link #ANN}, and returns their revision. */
  long write(TreeStep... steps) {
    Result result =
        submit(new Command.WriteTree(session, 1, List.of(ANN), List.of(TreeWrite.of(steps))));
    WriteOutcome outcome = assertInstanceOf(TreeResult.Written.class, result).outcomes().getFirst();
    return assertInstanceOf(WriteOutcome.Applied.class, outcome, outcome::toString).revision();
  }

  public void close() {
    assertInstanceOf(Result.Done.class, submit(new Command.CloseSession(session, 1)));
  }

  private Result submit(Command command) {
    CompletableFuture<SubmissionResult> answer = new CompletableFuture<>();
    long deadline = node.coordinator.clock().nanoTime() + TimeUnit.MINUTES.toNanos(1);
    node.coordinator.submit(
        new Request(Principal.ANONYMOUS.text(), null, command), deadline, answer::complete);
    return assertInstanceOf(SubmissionResult.Done.class, answer.join()).applied().result();
  }
}
