package io.lockstep.cli.locks;

import io.lockstep.cli.common.Fields;
import io.lockstep.client.Json;
import picocli.CommandLine.Command;

/** {@code lockstep locks}. */
@Command(
    description = "List the locks and their holders, the oldest grant first.",
    footer = "Example: lockstep locks --held-over 1h --waiting")
public final class LocksCommand extends GrantListCommand {
  public LocksCommand() {
    super("/v1/locks", "MODE");
  }

  @Override
  String detail(Json lock, Json holder) {
    return Fields.text(holder, "mode");
  }
}
