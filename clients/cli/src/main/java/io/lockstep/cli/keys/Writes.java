package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Text;
import io.lockstep.client.LockstepException;

/** Reports the failure of a command that needs several writes. */
final class Writes {
  private Writes() {}

  /** Returns the failure, with the number of keys that earlier writes have changed. */
  static CommandException stoppedAfter(long changed, LockstepException cause) {
    return stoppedAfter(changed, LargeValues.failure(cause));
  }

  static CommandException stoppedAfter(long changed, CommandException failure) {
    String count = Text.count(changed, "key");
    return changed == 0
        ? failure
        : new CommandException(
            failure.status(),
            "the command stopped after it had changed " + count + ": " + failure.getMessage());
  }
}
