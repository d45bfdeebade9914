package io.lockstep.http.keys;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * {@code POST /v1/touch/{key}}: renews the lease of a key, if its guards, such as {@code If-Lock},
 * hold. The key does not change, so watches report nothing.
 */
public final class TouchResource {

  private final Mutations mutations;

  public TouchResource(Mutations mutations) {
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Bytes key = Keys.of(exchange);
    Keys.require(key);
    exchange.query().finish();
    List<LockGuard> guards = GuardHeaders.parse(exchange::headers);
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      json.finish();
      mutations.submit(
          exchange,
          new Command.Renew(List.of(new Renewal.OfKey(key)), guards),
          json,
          (x, applied, result) -> touched(x, key, applied, result));
    });
  }

  private static void touched(
      Exchange exchange, Bytes key, AppliedResult applied, Result.Success result) {
    RenewalResult renewal = Mutations.expect(Result.Renewed.class, result).results().getFirst();
    switch (renewal) {
      case RenewalResult.Alive alive -> {
        JsonWriter json =
            exchange.json().begin().key("key", key).field("lease", alive.lease().toString());
        LeaseFields.write(exchange, json, alive.ttlMillis(), alive.expiresInMillis());
        exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
      }
      case RenewalResult.Held held -> throw Mutations.unexpected(held.grant());
      case RenewalResult.Polled polled -> throw Mutations.unexpected(polled.state());
      case RenewalResult.Refused refused ->
          Mutations.refuse(exchange, applied, refused.failure(), null);
    }
  }
}
