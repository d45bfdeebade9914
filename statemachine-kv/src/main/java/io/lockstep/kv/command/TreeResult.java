package io.lockstep.kv.command;

import java.util.List;

/** The results of a {@link Command.OfTree}. */
public sealed interface TreeResult extends Result.OfTree {
  /**
   * The session belongs to the new connection. It lives for at least {@link TreeLimits#ttlMillis}
   * from the moment at which the command was submitted.
   *
   * @param connection the number for the later commands of this connection; 1 for the first
   */
  record Connected(long session, long connection, int timeoutMillis) implements TreeResult {}

  /**
   * An operator has removed the session.
   *
   * @param expiresInMillis the time after which its ephemeral nodes are deleted
   */
  record Removed(long session, long expiresInMillis, int ephemerals) implements TreeResult {}

  /** The tree has all nodes of the import. The command has written those that were missing. */
  record Imported(int written) implements TreeResult {}

  /** All steps of an edit have taken effect. */
  record Edited(int steps) implements TreeResult {}

  /** Unless the part is added, its request has no effect: it has no room, or lacks a part. */
  record PartAdded(boolean isAdded) implements TreeResult {}

  /**
   * The outcomes of the first writes of a command, at least of one. The writes behind them have had
   * no effect: submit them again.
   */
  record Written(List<WriteOutcome> outcomes) implements TreeResult {
    public Written {
      outcomes = List.copyOf(outcomes);
    }
  }
}
