package io.lockstep.kv.command;

import org.jspecify.annotations.Nullable;

/**
 * A command, and the client that requested it: the payload of a log entry.
 *
 * @param principal the name of the client; at most 256 bytes of UTF-8
 * @param key null for a request without an idempotency key
 * @param wallMillis the cluster's wall time when the leader proposed this request; 0 if the entry
 *     does not contain it
 */
public record Request(
    String principal, @Nullable RequestKey key, Command command, long wallMillis, RunInfo run) {
  /** The greatest wall-clock time that a request can carry. Part of the format. */
  public static final long WALL_MILLIS_MAX = 1L << 44;

  public Request(String principal, @Nullable RequestKey key, Command command, long wallMillis) {
    this(principal, key, command, wallMillis, RunInfo.NONE);
  }

  /** A request as a client sends it. */
  public Request(String principal, @Nullable RequestKey key, Command command) {
    this(principal, key, command, 0);
  }

  /** The user who sent the request; empty if a node sent it on its own. */
  public String author() {
    return principal.equals(Principal.NODES) ? "" : Principal.parse(principal).user();
  }

  /** Returns this request with the wall clock of the leader that proposes it. */
  public Request proposedAt(long millis) {
    return new Request(principal, key, command, millis, run);
  }

  public Request with(RunInfo info) {
    return info.isNone() ? this : new Request(principal, key, command, wallMillis, info);
  }
}
