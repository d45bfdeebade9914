package io.lockstep.cli.backup;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code backup retire}. */
@Command(
    description = {
      "Forget a schedule of backups, so that its warning and its alert end.",
      "First stop each 'backup run' of this schedule, because it would create the schedule"
          + " again. The backup files stay."
    })
public final class BackupRetireCommand extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "The schedule, such as 'default'.")
  String name = "";

  @Override
  protected int run() {
    output().result(delete(RecordedClaim.path(name)), "Retired the schedule '" + name + "'.");
    return ExitStatus.OK;
  }
}
