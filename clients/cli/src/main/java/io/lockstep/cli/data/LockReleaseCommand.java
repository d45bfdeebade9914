package io.lockstep.cli.data;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep locks release}. */
@Command(
    description = {
      "Take a lock from its holders.",
      "The next waiter gets the lock at once. A former holder continues its work until its next"
          + " renewal fails, so only the token keeps the two apart."
    },
    footer = "Example: lockstep locks release backup --force --token 47 --reason 'db1 hangs'")
public final class LockReleaseCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the lock.")
  String name = "";

  @Option(names = "--force", description = "Required. Confirm that the holder may still work.")
  boolean force;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      required = true,
      description = "The reason, for the history of the lock and the audit log.")
  String reason = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "Take the lock only from the holder with this token.")
  @Nullable Long token;

  @Override
  protected int run() {
    if (!force) {
      throw CommandException.usage(
          "the holder of '" + name + "' may still be working: add --force to take the lock");
    }
    ApiRequest request =
        ApiRequest.delete("/v1/locks/" + ApiRequest.escape(name))
            .query("force", true)
            .query("reason", reason)
            .query("token", token);
    Json result = send(request);
    long holders = result.number("holders");
    String text =
        holders == 0
            ? "Ended the lock delay of '" + name + "'."
            : "Took '" + name + "' from " + Text.count(holders, "holder") + ".";
    output().result(result, text);
    return ExitStatus.OK;
  }

  private Json send(ApiRequest request) {
    try {
      return api().call(request).json();
    } catch (LockstepException e) {
      if (!e.code().equals("not-holder")) {
        throw e;
      }
      String holder = token == null ? "no holder" : "no holder with the token " + token;
      throw CommandException.refused(
          "'" + name + "' has " + holder + ": 'lockstep locks' shows the holders");
    }
  }
}
