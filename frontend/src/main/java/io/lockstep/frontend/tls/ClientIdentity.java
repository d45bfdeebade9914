package io.lockstep.frontend.tls;

import io.lockstep.kv.command.Principal;

/** The client of a connection, identified by its TLS certificate. */
public sealed interface ClientIdentity {
  /** The client sent no certificate. */
  record Anonymous() implements ClientIdentity {}

  /**
   * The certificate is valid for this cluster.
   *
   * @param name the name of the user or the member that owns the certificate
   * @param isMember whether the cluster's CA issued the certificate for a member
   */
  record Known(String name, boolean isMember) implements ClientIdentity {
    /** The certificate's owner, such as {@code user alice} or {@code member n1}. */
    public String owner() {
      return (isMember ? "member " : "user ") + name;
    }

    /** Whether a user can have this name. If not, the client is anonymous. */
    public boolean namesUser() {
      return Principal.isValidName(name) && (isMember || !name.equals(Principal.NODES));
    }

    /** The principal that log entries record for this client. A member has all permissions. */
    public Principal toPrincipal() {
      return isMember ? new Principal(Principal.NODES, name) : new Principal(name, "");
    }
  }

  /**
   * The certificate is not valid for this cluster.
   *
   * @param reason what is wrong with the certificate, and what to do
   */
  record Refused(String reason) implements ClientIdentity {}
}
