package io.lockstep.frontend.request;

import java.util.Locale;

/**
 * Tells apart the problems that share a {@link ProblemCode} but need different handling. The text
 * of a cause is part of the API and never changes.
 */
public enum ProblemCause {
  /** The node lacks a part of its state for now, so a client should try another node. */
  NODE_NOT_READY,
  /** The cluster has no users yet. The detail ends with the command that lets the client in. */
  NO_USERS,
  /** The node has received no auth token and no client certificate that it can use. */
  NO_CREDENTIALS,
  /** The client's credentials are valid, but the cluster has no user with their name. */
  UNKNOWN_USER;

  /** The cause in responses, such as {@code no-users}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
