package io.lockstep.kv.command;

/**
 * A client, or the clients that an entry of an ACL names.
 *
 * @param id for a connection at most {@link TreeLimits#ID_BYTES_MAX} bytes of UTF-8. With {@link
 *     #IP} it is the address without port, with {@link #X509} the subject of the certificate, and
 *     with {@link #DIGEST} the user, a colon, and the SHA-1 of {@code user:password} in Base64
 */
public record Identity(String scheme, String id) {
  public static final String WORLD = "world";
  public static final String DIGEST = "digest";
  public static final String IP = "ip";
  public static final String X509 = "x509";

  /** A principal of Kerberos, or a user of DIGEST-MD5. It needs {@link Level#SIXTH}. */
  public static final String SASL = "sasl";

  /** In a request, this scheme stands for the identities that the connection has proved. */
  public static final String AUTH = "auth";

  public static final Identity ANYONE = new Identity(WORLD, "anyone");

  /** Stands in place of the digest for a user of Lockstep. No SHA-1 has this form. */
  private static final String OF_USER = ":lockstep-user";

  /** The entries of all ACLs share the texts of their schemes. */
  public Identity {
    scheme =
        switch (scheme) {
          case WORLD -> WORLD;
          case DIGEST -> DIGEST;
          case IP -> IP;
          case X509 -> X509;
          case SASL -> SASL;
          default -> scheme;
        };
  }

  /**
   * The identity of a client that has logged in as a user of Lockstep. It has no secret, so it
   * stays the same when the password or the token changes.
   */
  public static Identity ofUser(String user) {
    return new Identity(DIGEST, user.replace("%", "%25").replace(":", "%3A") + OF_USER);
  }

  /** Whether this is an identity {@link #ofUser}. */
  public boolean isOfUser() {
    return scheme.equals(DIGEST) && id.endsWith(OF_USER);
  }

  /** This identity with {@code x} in place of a digest, from which a password can be guessed. */
  public Identity withoutDigest() {
    int colon = id.indexOf(':');
    return scheme.equals(DIGEST) && colon >= 0
        ? new Identity(scheme, id.substring(0, colon) + ":x")
        : this;
  }

  /** Whether this is a result of {@link #withoutDigest} that no client can prove. */
  public boolean isMasked() {
    return scheme.equals(DIGEST) && id.endsWith(":x");
  }

  /** Has no digest, so that no log gets one. */
  @Override
  public String toString() {
    return scheme + ":" + withoutDigest().id;
  }
}
