package io.lockstep.ops.config;

/** The exit statuses of the program. Scripts depend on them: never renumber them. */
public enum ExitCode {
  /** Success. After SIGTERM, the JVM ends a node with status 143 instead. */
  OK(0),
  /** The operator has not confirmed a dangerous step. */
  DECLINED(1),
  /** An option is missing or wrong. */
  USAGE(2),
  /** The heap is too small. The JVM itself ends a node with this status. */
  OUT_OF_MEMORY(3),
  /** The node stopped after an error: a failed disk, or a bug. */
  FATAL(70),
  /** The data directory is damaged, belongs to another node, or is in use. */
  DATA_REFUSED(71),
  /** The node cannot listen on a port. */
  PORT_REFUSED(72),
  /** The peers do not accept this node as a member. */
  IDENTITY_REFUSED(73),
  /** A certificate or key file is missing or invalid, or belongs to another node. */
  TLS_REFUSED(74);

  private final int status;

  ExitCode(int status) {
    this.status = status;
  }

  public int status() {
    return status;
  }
}
