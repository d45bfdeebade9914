package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.IdempotencyKey;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code Idempotency-Key} of a request, and computes a digest of the request. The digest
 * tells a retry from a different request with the same key.
 */
public final class RequestKeys {
  private RequestKeys() {}

  /** The key of a request whose body is a value or empty; null if the request has no key. */
  public static @Nullable RequestKey of(Exchange exchange, Bytes body) {
    String contentType = exchange.single(HttpHeaders.CONTENT_TYPE);
    return of(exchange, body, () -> meaningDigest(exchange, contentType, body));
  }

  /** The key of a request with a JSON body; null if the request has no key. */
  public static @Nullable RequestKey of(Exchange exchange, JsonBody json) {
    return of(exchange, json.sent(), () -> meaningDigest(exchange, "json", json.normalForm()));
  }

  private static @Nullable RequestKey of(
      Exchange exchange, Bytes sent, Supplier<Bytes> meaningDigest) {
    String header = exchange.single(HeaderNames.IDEMPOTENCY_KEY);
    if (header == null) {
      return null;
    }
    Bytes text = IdempotencyKey.parse(header);
    // Stored answers hold both digests, so all versions must compute them in the same way.
    Bytes digest =
        IdempotencyKey.digest(
            Arrays.asList(
                exchange.method(),
                exchange.target().path(),
                exchange.target().rawQuery(),
                exchange.list(HttpHeaders.IF_MATCH),
                exchange.list(HttpHeaders.IF_NONE_MATCH),
                GuardHeaders.text(exchange::headers),
                exchange.single(HttpHeaders.CONTENT_TYPE)),
            sent);
    return new RequestKey(
        exchange.identity().user(), text, concatenate(digest, meaningDigest.get()));
  }

  /** The digest of the normalized request. Equivalent requests have the same digest. */
  private static Bytes meaningDigest(Exchange exchange, @Nullable String type, Bytes body) {
    return IdempotencyKey.digest(
        Arrays.asList(
            type,
            exchange.method(),
            exchange.target().path(),
            exchange.query().normalized(),
            exchange.list(HttpHeaders.IF_MATCH),
            exchange.list(HttpHeaders.IF_NONE_MATCH),
            GuardHeaders.text(exchange::headers)),
        body);
  }

  private static Bytes concatenate(Bytes first, Bytes second) {
    byte[] digests = new byte[first.length() + second.length()];
    first.copyTo(digests, 0);
    second.copyTo(digests, first.length());
    return Bytes.wrap(digests);
  }
}
