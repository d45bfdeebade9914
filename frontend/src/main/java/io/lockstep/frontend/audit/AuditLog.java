package io.lockstep.frontend.audit;

/** Receives the lines of the audit log. Callable from all loops; must not block. */
public interface AuditLog {
  /** Writes one line, a JSON object without a line break. */
  void write(String line);
}
