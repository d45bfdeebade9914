package io.lockstep.cli.run;

import io.lockstep.client.Election;
import io.lockstep.client.Grant;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep elect}. */
@Command(
    customSynopsis = "lockstep elect NAME [OPTIONS] -- COMMAND...",
    description = {
      "Wait to be elected, and run a command as the leader.",
      RunCommand.STOPPING,
      "If --check fails repeatedly, lockstep stops the command, resigns, and exits with 76."
    },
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

  @Mixin final CheckOptions check = new CheckOptions();

  @Override
  void validate() {
    super.validate();
    check.validate(arguments());
  }

  @Override
  Watchdog watchdog(Grant grant) {
    Map<String, @Nullable String> variables = new HashMap<>();
    variables.put("LOCKSTEP_LOCK_NAME", name);
    variables.put("LOCKSTEP_LOCK_TOKEN", Long.toString(grant.token()));
    variables.put("LOCKSTEP_LAUNCHER", null);
    HealthCheck health = check.create(variables, output());
    return health == null ? Watchdog.NONE : health;
  }

  @Override
  String subject() {
    return "the leadership of '" + name + "'";
  }

  @Override
  boolean keepsDaemons() {
    return true;
  }

  @Override
  Duration waitMax() {
    return wait;
  }

  @Override
  Grant acquire(Duration time) throws InterruptedException {
    Election election = lockstep().election(name).value(value).ttl(ttl);
    return outerGrants().addTo(election, Election::whileHolding).campaign(time);
  }
}
