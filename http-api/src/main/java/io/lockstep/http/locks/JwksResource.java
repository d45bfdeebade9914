package io.lockstep.http.locks;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.MemberPublicKey;

/**
 * {@code GET /.well-known/jwks.json}: returns the public keys of all nodes as a JWK set (RFC 7517,
 * RFC 8037). The read is linearizable by default, so the set has the key of every signed grant that
 * may still be valid.
 */
public final class JwksResource {
  private final Reads reads;

  public JwksResource(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.readPublic(exchange, consistency, JwksResource::show);
  }

  private static void show(Exchange exchange, KvView view) {
    JsonWriter json = exchange.json().begin().name("keys").beginArray();
    for (MemberPublicKey key : view.members().keys().keys()) {
      json.begin()
          .field("kty", "OKP")
          .field("crv", "Ed25519")
          .field("x", SigningKey.base64Url(key.bytes().toArray()))
          .field("kid", SigningKey.idOf(key.bytes()))
          .field("use", "sig")
          .field("alg", "EdDSA")
          .field("node", key.node().text())
          .field("in_use", key.inUse())
          .end();
    }
    exchange.answer(200, view.revision(), json.endArray().end());
  }
}
