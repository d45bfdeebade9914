package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;

/** The problems of groups of shards. */
final class ShardProblems {
  private ShardProblems() {}

  static Problem of(Failure.OfShards failure) {
    return switch (failure) {
      case Failure.GroupNotFound _ ->
          Problem.of(
              ProblemCode.GROUP_NOT_FOUND,
              "no group has this name: check the spelling, or join with a count to create it");
      case Failure.WorkerNotFound _ ->
          Problem.of(
              ProblemCode.WORKER_NOT_FOUND,
              "the group has no worker with this name or lease: check its list of workers");
      case Failure.CountDiffers(int given, int count) ->
          Problem.of(
                  ProblemCode.COUNT_DIFFERS,
                  "the group has %s shards, not %s: send that number, or resize the group"
                      .formatted(count, given))
              .with("given", given)
              .with("count", count);
      case Failure.WorkerExists(_, long expiresIn) ->
          Problem.of(
                  ProblemCode.WORKER_EXISTS,
                  "a worker of this name has a lease: use another name, or wait until it ends")
              .with("expires_in_ms", expiresIn)
              .retryAfter(expiresIn + 1);
      case Failure.TooManyWorkers(long limit) ->
          Problems.limited(
              ProblemCode.TOO_MANY_WORKERS,
              "workers can be in a group, including those that are away: remove some",
              limit);
      case Failure.TooManyGroups(long limit) ->
          Problems.limited(
              ProblemCode.TOO_MANY_GROUPS, "groups can exist: delete unused ones", limit);
      case Failure.ShardNotMoving(int shard) ->
          Problem.of(
                  ProblemCode.SHARD_NOT_MOVING,
                  "shard "
                      + shard
                      + " is not moving: keep it, or delete the lease to leave the group")
              .with("shard", shard);
    };
  }
}
