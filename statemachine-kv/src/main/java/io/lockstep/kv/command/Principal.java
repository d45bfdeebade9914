package io.lockstep.kv.command;

import java.nio.charset.StandardCharsets;

/**
 * The client of a request, as log entries name it: a user, and the token that the client used, if
 * any. The text of a principal is the user name, followed by a space and the token id if there is a
 * token. Names contain no spaces.
 *
 * @param token the id of the token; empty if the client used none, and then the client has all
 *     roles of the user
 */
public record Principal(String user, String token) {
  /** The user name of the nodes themselves, and of anyone who can open a node's data directory. */
  public static final String NODES = "lockstep";

  /** A client without valid credentials. An administrator can give roles to this user. */
  public static final Principal ANONYMOUS = new Principal("anonymous", "");

  /**
   * Root or the node's user, without credentials, at a loopback port without TLS. It is the user
   * {@code anonymous}, and differs only in {@link AuthMode#TRUST_LOOPBACK}.
   */
  public static final Principal LOOPBACK = new Principal(ANONYMOUS.user(), "loopback");

  /** A client that may do everything, because it could also change the files of a node. */
  public static final Principal ADMINISTRATOR = new Principal(NODES, "admin");

  /** Reads the text of a principal. */
  public static Principal parse(String text) {
    int space = text.indexOf(' ');
    return space < 0
        ? new Principal(text, "")
        : new Principal(text.substring(0, space), text.substring(space + 1));
  }

  /**
   * Whether a user or a role can have this name: 1 to {@link User#NAME_BYTES_MAX} bytes without
   * spaces, control characters, slashes and question marks.
   */
  public static boolean isValidName(String name) {
    return !name.isEmpty()
        && name.getBytes(StandardCharsets.UTF_8).length <= User.NAME_BYTES_MAX
        && name.codePoints().noneMatch(Principal::isSeparator);
  }

  private static boolean isSeparator(int character) {
    return Character.isWhitespace(character)
        || Character.isSpaceChar(character)
        || Character.getType(character) == Character.CONTROL
        || Character.getType(character) == Character.FORMAT
        || character == '/'
        || character == '?';
  }

  /** Whether this is a node or an {@link #ADMINISTRATOR}. */
  public boolean isTrusted() {
    return user.equals(NODES);
  }

  /** Whether the client has sent no credentials. */
  public boolean isAnonymous() {
    return equals(ANONYMOUS) || equals(LOOPBACK);
  }

  /** The text in log entries. */
  public String text() {
    return token.isEmpty() ? user : user + " " + token;
  }
}
