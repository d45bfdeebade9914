package io.lockstep.cli.locks;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the grants of a lock, an election or a semaphore by force. */
public abstract class ReleaseCommand extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "The name.")
  String name = "";

  @Option(
      names = "--force",
      description = "Required. It confirms that you know that the holder may still be working.")
  boolean force;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      required = true,
      description = "The reason, for the history and the audit log.")
  String reason = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "End only the grant with this fencing token. If several holders have it, add --lease.")
  @Nullable Long token;

  @Option(names = "--lease", paramLabel = "ID", description = "End only the grant of this lease.")
  @Nullable String lease;

  /** The word for the kind, in the path and in the command. */
  private final String kinds;

  ReleaseCommand(String kinds) {
    this.kinds = kinds;
  }

  /** {@code locks release}. */
  @Command(
      description = {
        "Take a lock from its holders.",
        "The next waiter gets the lock at once. The former holder continues its work until"
            + " its next renewal fails, so it can overlap with the new holder. Only a check of"
            + " the fencing token protects the data then."
      },
      footer = "Example: lockstep locks release backup --force --token 47 --reason 'db1 hangs'")
  public static final class OfLock extends ReleaseCommand {
    public OfLock() {
      super("locks");
    }
  }

  /** {@code elections release}. */
  @Command(description = "Remove the leader of an election, as 'locks release' removes a holder.")
  public static final class OfElection extends ReleaseCommand {
    public OfElection() {
      super("elections");
    }
  }

  /** {@code semaphores release}. */
  @Command(description = "Take the permits from their holders, as 'locks release' takes a lock.")
  public static final class OfSemaphore extends ReleaseCommand {
    public OfSemaphore() {
      super("semaphores");
    }
  }

  @Override
  protected final int run() {
    if (!force) {
      throw CommandException.usage(
          "the holder of '" + name + "' may still be working: add --force to end its grant");
    }
    Json result = release();
    long holders = result.number("holders");
    String text =
        holders == 0
            ? "Ended the lock delay of '" + name + "'."
            : "Took '" + name + "' from " + Text.count(holders, "holder") + ".";
    output().result(result, text);
    return ExitStatus.OK;
  }

  private Json release() {
    ApiRequest request =
        ApiRequest.delete("/v1/" + kinds + "/" + ApiRequest.escape(name)).query("force", true);
    try {
      return send(request.query("reason", reason).query("token", token).query("lease", lease));
    } catch (LockstepException e) {
      throw switch (e.code()) {
        case "not-holder" ->
            CommandException.refused(
                "'%s' has no holder%s: 'lockstep %s' shows the holders"
                    .formatted(name, selection(), kinds));
        case "ambiguous-token" ->
            CommandException.refused(
                ("several holders of '%s' have the fencing token %d: add --lease from"
                        + " 'lockstep %s show'")
                    .formatted(name, token, kinds));
        default -> e;
      };
    }
  }

  private String selection() {
    StringJoiner parts = new StringJoiner(" and ", " with ", "").setEmptyValue("");
    if (token != null) {
      parts.add("the fencing token " + token);
    }
    if (lease != null) {
      parts.add("the lease " + lease);
    }
    return parts.toString();
  }
}
