package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.lock.GrantView;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.raft.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Signs a grant as a compact JWS (RFC 7515) with EdDSA (RFC 8037). The token names the lock and its
 * holder. It also states the earliest time at which the grant can expire, according to the wall
 * clock of the signing node. The token does not prove that no newer grant exists.
 */
public final class GrantToken {
  /**
   * The {@code typ} of the token. It distinguishes a grant from other tokens that the same key may
   * sign.
   */
  public static final String TYPE = "lockstep-grant+jwt";

  private static final long SECOND_MILLIS = 1_000;

  private GrantToken() {}

  /**
   * Signs a grant and returns the token.
   *
   * @param cluster the cluster's id
   * @param node the signing node
   * @param grant writes the claims that describe the grant
   * @param wallMillis the node's wall clock, read before {@code safeForMillis} was computed
   * @param safeForMillis the minimum remaining lifetime of the lease, counted from {@code
   *     wallMillis}
   */
  public static String sign(
      SigningKey key,
      String cluster,
      NodeId node,
      Consumer<JsonWriter> grant,
      long wallMillis,
      long safeForMillis) {
    JsonWriter header = new JsonWriter(128);
    header.begin().field("alg", "EdDSA").field("kid", key.id()).field("typ", TYPE).end();
    JsonWriter claims = new JsonWriter(512);
    claims.begin().field("iss", "lockstep:" + cluster).field("cluster", cluster);
    grant.accept(claims);
    // Both times are rounded down, so that "exp" is never later than the real expiry.
    claims
        .field("iat", wallMillis / SECOND_MILLIS)
        .field("exp", (wallMillis + safeForMillis) / SECOND_MILLIS)
        .field("clock", "wall")
        .field("node", node.text())
        .end();
    String signingInput =
        SigningKey.base64Url(header.toArray()) + "." + SigningKey.base64Url(claims.toArray());
    byte[] signature = key.sign(signingInput.getBytes(StandardCharsets.US_ASCII));
    return signingInput + "." + SigningKey.base64Url(signature);
  }

  static void write(JsonWriter claims, ShardName name, ShardGrant grant) {
    claims
        .field("kind", "shard")
        .key("name", name.text())
        .field("mode", LockFields.text(LockMode.EXCLUSIVE))
        .field("token", grant.token())
        .field("lease", grant.lease().toString())
        .field("owner", grant.worker());
  }

  static void write(JsonWriter claims, GrantView grant) {
    switch (grant.name().kind()) {
      case LOCK -> claims.field("kind", "lock");
      case ELECTION -> claims.field("kind", "election");
      case SEMAPHORE -> claims.field("kind", "semaphore");
    }
    claims
        .key("name", grant.name().text())
        .field("mode", LockFields.text(grant.mode()))
        .field("token", grant.token())
        .field("lease", grant.lease().toString())
        .field("owner", grant.owner());
    if (grant.permits().count() > 0) {
      claims.field("permits", grant.permits().count()).field("limit", grant.permits().limit());
    }
  }
}
