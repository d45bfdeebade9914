package io.lockstep.cli.run;

import io.lockstep.client.Grant;
import io.lockstep.client.SemaphoreBuilder;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
      description =
          "The number of permits of the semaphore. All holders must give the same number.")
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

  @Mixin final MaxHoldOption maxHold = new MaxHoldOption();

  @Option(names = "--fail-on-deadlock", description = FAIL_ON_DEADLOCK)
  boolean failOnDeadlock;

  @Override
  String subject() {
    return "the semaphore '" + name + "'";
  }

  @Override
  Duration waitMax() {
    return wait;
  }

  @Override
  Grant acquire(Duration time) throws InterruptedException {
    SemaphoreBuilder semaphore = lockstep().semaphore(name, limit).permits(permits).ttl(ttl);
    semaphore = maxHold.addTo(semaphore, SemaphoreBuilder::maxHold);
    semaphore = outerGrants().addTo(semaphore, SemaphoreBuilder::whileHolding);
    return (failOnDeadlock ? semaphore.failOnDeadlock() : semaphore).acquire(time);
  }

  @Override
  Watchdog watchdog(Grant grant) {
    return maxHold.start();
  }
}
