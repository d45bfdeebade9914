package io.lockstep.cli.etcd;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;

/** A failed call of a {@link Gateway}, with its gRPC status code. */
final class GatewayException extends RuntimeException {
  static final int UNKNOWN = 2;
  static final int NOT_FOUND = 5;
  static final int PERMISSION_DENIED = 7;
  static final int FAILED_PRECONDITION = 9;
  static final int OUT_OF_RANGE = 11;
  static final int UNAVAILABLE = 14;
  static final int UNAUTHENTICATED = 16;

  private static final long serialVersionUID = 1;

  private final int code;

  GatewayException(int code, String message) {
    super(message);
    this.code = code;
  }

  int code() {
    return code;
  }

  boolean isCompacted() {
    return says("required revision has been compacted");
  }

  boolean isTooLarge() {
    return says("request is too large");
  }

  boolean needsLogin() {
    return code == UNAUTHENTICATED || says("revision of auth store is old");
  }

  CommandException forUser() {
    if (code == PERMISSION_DENIED
        || code == UNAUTHENTICATED
        || says("user name is empty")
        || says("authentication failed")) {
      return withRemedy(
          ExitStatus.NO_PERMISSION,
          "Give the credentials of an administrator: --etcd-user and --etcd-password-file for"
              + " etcd, --auth-token-file or --certs for Lockstep");
    }
    if (says("database space exceeded")) {
      return withRemedy(ExitStatus.REFUSED, "Raise quota_bytes with 'lockstep limits set'");
    }
    int status = code == UNAVAILABLE ? ExitStatus.UNREACHABLE : ExitStatus.REFUSED;
    return new CommandException(status, String.valueOf(getMessage()));
  }

  private CommandException withRemedy(int status, String remedy) {
    return new CommandException(status, getMessage() + ". " + remedy);
  }

  /** etcd identifies its errors by their texts. */
  private boolean says(String text) {
    return String.valueOf(getMessage()).contains(text);
  }
}
