package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import java.util.function.Supplier;

/**
 * Acknowledges a change of access when this node has published it. The leader's answer can reach a
 * follower earlier, and its stale reads would then still follow the old permissions. Thread-safe.
 */
record AccessAnswers(Supplier<KvView> views, LinearizableReads reads) {
  /** Returns {@code callback} itself for any other command. */
  SubmissionCallback delay(Command command, long deadlineNanos, SubmissionCallback callback) {
    if (!(command instanceof Command.ChangeAccess)) {
      return callback;
    }
    return result -> {
      if (result instanceof SubmissionResult.Done done
          && views.get().appliedIndex() < done.applied().index()) {
        reads.read(deadlineNanos, new Waiting(result, callback));
      } else {
        callback.answer(result);
      }
    };
  }

  private record Waiting(SubmissionResult result, SubmissionCallback callback)
      implements ReadCallback {
    @Override
    public void current() {
      callback.answer(result);
    }

    /** The change is committed, also if this node is now cut off. */
    @Override
    public void refused(RequestRefusal refusal) {
      callback.answer(result);
    }
  }
}
