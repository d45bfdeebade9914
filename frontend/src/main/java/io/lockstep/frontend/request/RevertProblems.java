package io.lockstep.frontend.request;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.raft.bytes.Bytes;

/** The problems of reverts. */
final class RevertProblems {
  private RevertProblems() {}

  static Problem of(Failure.OfRevert failure) {
    return switch (failure) {
      case Failure.KeysChanged(Bytes key) -> {
        Problem problem =
            Problem.of(
                ProblemCode.KEYS_CHANGED,
                "a key changed after the preview of the revert, or after the revision to undo, so"
                    + " nothing was changed: get a new preview of a revert");
        yield Utf8.valid(key) ? problem.with("key", key.utf8()) : problem;
      }
      case Failure.RevertTooLarge(long keysMax) ->
          Problem.of(
                  ProblemCode.REVERT_TOO_LARGE,
                  "one revert covers at most "
                      + keysMax
                      + (keysMax == 1 ? " written key and " : " written keys and ")
                      + (Command.Revert.BYTES_MAX >> 20)
                      + " MiB of earlier values: revert longer prefixes, one after the other, or"
                      + " undo a large revision in steps with 'lockstep kv undo REVISION'")
              .with("limit", keysMax);
      case Failure.RevertOutOfHistory(long revision, _, long present) when revision > present ->
          Problem.of(
              ProblemCode.NOT_ALLOWED,
              "revision " + revision + " does not exist yet; the current one is " + present);
      case Failure.RevertOutOfHistory(_, long oldest, long present) ->
          Problem.of(
                  ProblemCode.COMPACTED,
                  "the history of these keys has only the revisions "
                      + oldest
                      + " to "
                      + present
                      + ": choose one of them, or take the keys from a backup")
              .with("oldest_revision", oldest);
    };
  }
}
