package io.lockstep.sim;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.raft.sim.check.Violation;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tasks of all shard workers in true time, as the workers themselves report them. No two tasks
 * for a shard may overlap, and each new owner must have a greater token.
 */
final class ShardTasks {
  static final String ONE_WORKER = "one worker on a shard at a time";
  static final String TOKENS_RISE = "the tokens of a shard rise";

  /** Work on one shard. */
  static final class Task {
    final ShardToken grant;
    final LeaseId lease;

    /** The time at which the work ends, unless the worker stops or prolongs it before. */
    long until;

    Task(ShardToken grant, LeaseId lease, long until) {
      this.grant = grant;
      this.lease = lease;
      this.until = until;
    }

    @Override
    public String toString() {
      return grant + " of " + lease + " until " + until;
    }
  }

  private final Map<Integer, Task> latest = new TreeMap<>();

  /** Throws a violation if the task must not start now. */
  void start(Task task, long now) {
    Task before = latest.put(task.grant.shard(), task);
    if (before == null) {
      return;
    }
    if (before.until > now) {
      throw new Violation(ONE_WORKER, task + " starts at " + now + " during " + before);
    }
    boolean resumes = task.grant.equals(before.grant) && task.lease.equals(before.lease);
    if (!resumes && task.grant.token() <= before.grant.token()) {
      throw new Violation(TOKENS_RISE, task + " follows " + before);
    }
  }
}
