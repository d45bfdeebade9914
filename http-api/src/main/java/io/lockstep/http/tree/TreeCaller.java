package io.lockstep.http.tree;

import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.DigestIdentity;
import io.lockstep.frontend.request.Base64Text;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the identities with which the ACLs of the tree compare a client of the HTTP API. */
public final class TreeCaller {
  /** A list of credentials for the scheme {@code digest}: each {@code user:password} in Base64. */
  public static final String HEADER = "Lockstep-Digest";

  static final int DIGESTS_MAX = 8;

  private TreeCaller() {}

  /**
   * The client's address, the subject of its certificate, and the digests of its credentials.
   * Throws {@link ProblemException} if the header is invalid.
   */
  static List<Identity> identities(Exchange exchange) {
    List<Identity> identities = new ArrayList<>();
    if (!exchange.address().isEmpty()) {
      identities.add(new Identity(Identity.IP, exchange.address()));
    }
    String subject = exchange.identity().certificateSubject();
    if (subject != null && fits(subject)) {
      identities.add(new Identity(Identity.X509, subject));
    }
    String header = exchange.list(HEADER);
    String[] credentials = header == null ? new String[0] : header.split(",", -1);
    if (credentials.length > DIGESTS_MAX) {
      throw bad("has more than " + DIGESTS_MAX + " credentials: send fewer");
    }
    for (String encoded : credentials) {
      identities.add(checkedDigestOf(decode(encoded)));
    }
    return List.copyOf(identities);
  }

  /** Adds the identity of the client's user. The node must have identified the client. */
  static List<Identity> withUser(Exchange exchange, List<Identity> identities) {
    Caller client = exchange.identity().get();
    Identity user = Identity.ofUser(client.principal().user());
    return client.isAuthenticated() && fits(user.id())
        ? Stream.concat(identities.stream(), Stream.of(user)).toList()
        : identities;
  }

  private static Bytes decode(String encoded) {
    try {
      return Base64Text.decode(encoded);
    } catch (IllegalArgumentException e) {
      throw bad("is not Base64: encode the text user:password");
    }
  }

  private static Identity checkedDigestOf(Bytes credentials) {
    String text = Utf8.valid(credentials) ? credentials.utf8() : "";
    if (text.indexOf(':') < 0) {
      throw bad("must be the text user:password, in UTF-8 and then in Base64");
    }
    if (text.endsWith("\n") || text.startsWith("\uFEFF")) {
      throw bad("contains a line end or a byte-order mark: encode only user:password");
    }
    Identity digest = DigestIdentity.of(text);
    if (!fits(digest.id())) {
      throw bad("names a user that is too long for an ACL");
    }
    return digest;
  }

  private static boolean fits(String id) {
    return Bytes.utf8(id).length() <= TreeLimits.ID_BYTES_MAX;
  }

  /** The message never quotes the header, because it contains passwords. */
  private static ProblemException bad(String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_HEADER, HEADER + " " + error).with("header", HEADER));
  }
}
