package io.lockstep.frontend.auth;

import io.lockstep.kv.command.Identity;
import io.lockstep.raft.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** Computes the identities of the scheme {@code digest}, which the ACLs of the tree name. */
public final class DigestIdentity {
  private DigestIdentity() {}

  /** The identity that ZooKeeper gives to a client with the credentials {@code user:password}. */
  public static Identity of(String credentials) {
    String user = credentials.split(":", 2)[0];
    return new Identity(Identity.DIGEST, user + ":" + sha1(Bytes.utf8(credentials)));
  }

  private static String sha1(Bytes bytes) {
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-1").digest(bytes.toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
