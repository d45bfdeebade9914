package io.lockstep.cli.agent;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.run.CheckOptions;
import io.lockstep.cli.run.HealthCheck;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Registration;
import io.lockstep.client.UnavailableException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep register}. */
@Command(
    description = {
      "Keep a key, such as the address of a server, while a check passes.",
      "The first check runs at once. The key is written when a check passes, and deleted after"
          + " repeated failures. The command writes the key again after an outage, a restore or a"
          + " delete. SIGTERM, SIGINT and SIGHUP delete the key and end the command."
    },
    footer =
        "Example: lockstep register services/api/n1 10.0.0.7:80 --check 'curl -sf 10.0.0.7/health'")
public final class RegisterCommand extends ClusterCommand {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  String key = "";

  @Parameters(index = "1", paramLabel = "VALUE", description = "The value of the key.")
  String value = "";

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "How long the key stays if this command is killed or cut off: 1s to 24h (default 15s).")
  Duration ttl = Duration.ofSeconds(15);

  @Mixin final CheckOptions check = new CheckOptions();

  private @Nullable Registration registration;
  private boolean wasRegistered;
  private boolean wasTaken;
  private boolean hasWarned;

  @Override
  protected int run() throws InterruptedException {
    check.validate(arguments());
    if (key.isEmpty()) {
      throw CommandException.usage("the key is empty: give a key of at least one byte");
    }
    if (ttl.toSeconds() < 1 || ttl.compareTo(Duration.ofDays(1)) > 0) {
      throw CommandException.usage("--ttl is " + Durations.format(ttl) + ": give 1s to 24h");
    }
    lockstep(); // Wrong settings show now, not after the first check that passes.
    try (Stop stop = new Stop(/* endsAtHangup= */ true);
        HealthCheck health = check.create(Map.of(), output())) {
      if (health != null) {
        health.start();
      }
      Duration pause = Duration.ZERO;
      while (!stop.await(pause)) {
        pause = POLL;
        if (health != null && !health.isPassing()) {
          withdraw();
        } else if (registration != null) {
          report(registration.isRegistered());
          reportTaken(registration.isTaken());
        } else if (!tryRegister()) {
          pause = RETRY_PAUSE;
        }
      }
      withdraw();
    }
    return ExitStatus.OK;
  }

  /** Only the first write is this command's job: the registration repairs later losses. */
  private boolean tryRegister() {
    try {
      registration = lockstep().register(key, value, ttl);
      hasWarned = false;
      report(true);
      return true;
    } catch (LockstepException e) {
      if (!isTemporary(e)) {
        throw e;
      }
      if (!hasWarned) {
        hasWarned = true;
        output().warn("cannot register '" + key + "' yet: " + Failures.of(e).getMessage());
      }
      return false;
    }
  }

  private static boolean isTemporary(LockstepException failure) {
    return failure instanceof UnavailableException
        || failure instanceof GrantLostException
        || failure.status() == 429
        || failure.status() >= 500;
  }

  private void report(boolean isRegistered) {
    if (isRegistered && !wasRegistered) {
      output().note("registered '" + key + "'");
    } else if (!isRegistered && wasRegistered) {
      output().warn("the key '" + key + "' may be gone. It returns when the cluster accepts it");
    }
    wasRegistered = isRegistered;
  }

  private void reportTaken(boolean isTaken) {
    if (isTaken && !wasTaken) {
      output().warn("another client has written '" + key + "': give each instance its own key");
    } else if (!isTaken && wasTaken) {
      output().note("registered '" + key + "'");
    }
    wasTaken = isTaken;
  }

  private void withdraw() {
    Registration present = registration;
    registration = null;
    wasRegistered = false;
    wasTaken = false;
    try {
      if (present != null) {
        boolean isTaken = present.isTaken();
        present.close();
        output().note(isTaken ? "left '" + key + "' to the other client" : "deleted '" + key + "'");
      }
    } catch (LockstepException e) {
      output().warn("'" + key + "' stays until its ttl ends: " + Failures.of(e).getMessage());
    }
  }
}
