package io.lockstep.cli.locks;

import io.lockstep.client.Json;
import picocli.CommandLine.Command;

/** {@code lockstep semaphores}. */
@Command(description = "List the semaphores and their holders, the oldest grant first.")
public final class SemaphoresCommand extends GrantListCommand {
  public SemaphoresCommand() {
    super("/v1/semaphores", "PERMITS");
  }

  @Override
  String detail(Json semaphore, Json holder) {
    return "%s (%s of %s in use)"
        .formatted(
            holder.number("permits", 0),
            semaphore.number("permits_held", 0),
            semaphore.number("limit", 0));
  }
}
