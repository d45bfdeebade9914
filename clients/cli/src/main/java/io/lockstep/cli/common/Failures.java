package io.lockstep.cli.common;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Gives each failure of the client or of a file its exit status, its cause and its remedy. */
public final class Failures {
  /** Follows the advice to start the missing members. */
  public static final String RECOVERY =
      "Only if a majority is lost for good, see 'lockstep recover --help'";

  private Failures() {}

  /** Whether the failure is what a cluster without a majority answers. */
  public static boolean isWithoutLeader(LockstepException failure) {
    return failure.code().equals("no-leader") || failure.code().equals("not-confirmed");
  }

  /** Whether a cluster without users has refused. Its message ends with the command to run. */
  static boolean isWithoutUsers(LockstepException failure) {
    return failure.problem().text("cause", "").equals("no-users");
  }

  public static CommandException of(LockstepException failure) {
    StringBuilder line = new StringBuilder(cause(failure));
    String remedy = remedy(failure.code());
    if (!remedy.isEmpty() && !isWithoutUsers(failure)) {
      line.append(". ").append(remedy);
    }
    if (failure.outcome() == Outcome.UNKNOWN) {
      line.append(". The change may have been applied: check that before you repeat it");
    }
    return new CommandException(status(failure), line + " (" + failure.code() + ")");
  }

  public static CommandException of(IOException failure) {
    if (failure instanceof NoSuchFileException e) {
      return CommandException.usage(e.getFile() + " does not exist: check the path");
    }
    if (failure instanceof AccessDeniedException e) {
      return CommandException.usage(
          "you may not open " + e.getFile() + ": check its owner and mode");
    }
    return CommandException.refused(
        failure.getMessage() == null ? failure.toString() : failure.getMessage());
  }

  /** Says what is wrong, without a final period. */
  private static String cause(LockstepException failure) {
    Json needs = failure.problem().get("needs");
    if (failure.code().equals("forbidden") && needs.isObject()) {
      return "your user lacks the permission "
          + needs.text("on", "")
          + ":"
          + needs.text("may", "")
          + " ("
          + Permissions.names(needs)
          + ")";
    }
    if (failure.code().equals("https-required")) {
      return "the node uses TLS";
    }
    return failure.getMessage().replaceFirst("\\.$", "");
  }

  private static int status(LockstepException failure) {
    return switch (failure.code()) {
      case "unreachable", "bad-response" -> ExitStatus.UNREACHABLE;
      case "no-resources", "deadlock" -> ExitStatus.BUSY;
      case "prefix-quota-exceeded", "user-quota-exceeded" -> ExitStatus.REFUSED;
      case "grant-lost", "grant-in-doubt", "stale-token" -> ExitStatus.LOST;
      default ->
          switch (failure.status()) {
            case 400 -> ExitStatus.USAGE;
            case 401, 403 -> ExitStatus.NO_PERMISSION;
            case 423, 429 -> ExitStatus.BUSY;
            case 502, 503, 504 -> ExitStatus.UNREACHABLE;
            default -> ExitStatus.REFUSED;
          };
    };
  }

  private static String remedy(String code) {
    return switch (code) {
      case "unauthenticated" -> "Give an auth token with --auth-token-file or LOCKSTEP_AUTH_TOKEN";
      case "certificate-required" -> "Give the folder of 'lockstep certs user' with --certs";
      case "https-required" -> "Begin the endpoints with https://, and give --certs";
      case "forbidden" -> "An administrator can add the permission with 'lockstep role put'";
      case "prefix-quota-exceeded", "user-quota-exceeded", "rate-limited" ->
          "'lockstep usage' shows the quotas";
      case "no-such-route", "unknown-parameter" -> "The node may be older than this command";
      case "already-member" -> "Choose another id, or first run 'lockstep member remove'";
      case "level-too-low" -> "Raise the level with 'lockstep upgrade'";
      case "no-leader", "not-confirmed", "quorum-would-be-lost", "member-not-found" ->
          "'lockstep status' shows the members";
      default -> "";
    };
  }
}
