package io.lockstep.cli.run;

import io.lockstep.client.Grant;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep elect}. */
@Command(
    customSynopsis = "lockstep elect NAME [OPTIONS] -- COMMAND...",
    description = {"Wait to be elected, and run a command as the leader.", RunCommand.STOPPING},
    footer = "Example: lockstep elect scheduler --value http://10.0.0.7:80 -- ./scheduler")
public final class ElectCommand extends RunCommand<Grant> {

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to wait to be elected (default: no limit).")
  Duration wait = ChronoUnit.CENTURIES.getDuration();

  @Option(
      names = "--value",
      paramLabel = "TEXT",
      description = "The value to publish as the leader, such as an address.")
  String value = "";

  @Override
  String subject() {
    return "the leadership of '" + name + "'";
  }

  @Override
  Grant acquire() throws InterruptedException {
    return lockstep().election(name).value(value).ttl(ttl).campaign(wait);
  }
}
