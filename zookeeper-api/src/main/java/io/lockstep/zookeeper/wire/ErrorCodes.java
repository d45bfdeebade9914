package io.lockstep.zookeeper.wire;

/** The errors of the protocol that are no {@link io.lockstep.kv.command.TreeError}. */
public final class ErrorCodes {
  public static final int OK = 0;

  /** A step of a {@code multi} behind the one that has failed. */
  public static final int RUNTIME_INCONSISTENCY = -2;

  public static final int MARSHALLING = -5;
  public static final int UNIMPLEMENTED = -6;
  public static final int AUTH_FAILED = -115;
  public static final int NO_WATCHER = -121;
  public static final int RECONFIG_DISABLED = -123;
  public static final int SASL_REQUIRED = -124;

  private ErrorCodes() {}
}
