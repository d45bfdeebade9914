package io.lockstep.zookeeper.access;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/** The objects that the access checks of all connections of a node share. Thread-safe. */
public final class PortAccess {
  final Coordinator coordinator;
  final AccessControl control;
  final @Nullable AuditLog audit;
  final Guests guests = new Guests();
  final DigestLogins logins;
  private final PortRules rules;

  /**
   * Uses the logins, quotas and refused requests of the HTTP API.
   *
   * @param audit null if the node has no audit log
   */
  public PortAccess(
      Coordinator coordinator, AccessControl control, @Nullable AuditLog audit, PortRules rules) {
    this.rules = rules;
    this.coordinator = coordinator;
    this.control = control;
    this.audit = audit;
    this.logins = new DigestLogins(control);
  }

  public PortRules rules() {
    return rules;
  }
}
