package io.lockstep.cli.run;

import io.lockstep.client.Grant;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep semaphore}. */
@Command(
    customSynopsis = "lockstep semaphore NAME --limit N [OPTIONS] -- COMMAND...",
    description = {"Run a command while holding permits of a semaphore.", RunCommand.STOPPING},
    footer = "Example: lockstep semaphore builds --limit 4 --wait 10m -- make")
public final class SemaphoreCommand extends RunCommand<Grant> {

  @Option(
      names = "--limit",
      required = true,
      paramLabel = "N",
      description = "The number of permits of the semaphore. All holders must give the same.")
  int limit;

  @Option(
      names = "--permits",
      paramLabel = "N",
      description = "The number of permits to take (default 1).")
  int permits = 1;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to wait for the permits (default 0s).")
  Duration wait = Duration.ZERO;

  @Override
  String subject() {
    return "the semaphore '" + name + "'";
  }

  @Override
  Grant acquire() throws InterruptedException {
    return lockstep().semaphore(name, limit).permits(permits).ttl(ttl).acquire(wait);
  }
}
