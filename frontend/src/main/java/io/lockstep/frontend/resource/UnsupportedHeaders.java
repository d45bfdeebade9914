package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.GuardKind;
import io.vertx.core.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Some headers make a write conditional or safe to repeat. This record lists those that a resource
 * does not support. A write with such a header is refused: the client relies on the header, but the
 * resource would ignore it.
 *
 * <p>Each component says why the header does not apply and what to use instead; null if the
 * resource supports the header.
 *
 * @param guards for {@code If-Lock} and the other {@link GuardHeaders}
 * @param conditions for {@code If-Match} and {@code If-None-Match}
 * @param idempotencyKey for {@code Idempotency-Key}
 */
public record UnsupportedHeaders(
    @Nullable String guards, @Nullable String conditions, @Nullable String idempotencyKey) {
  /**
   * Refuses no header. For a resource that supports these headers, checks them itself, or does
   * nothing that they could affect.
   */
  public static final UnsupportedHeaders NOTHING = new UnsupportedHeaders(null, null, null);

  /** Refuses all conditions, because most resources support none. */
  public static final UnsupportedHeaders CONDITIONS =
      onAnyCondition(
          "only writes of keys are conditional (PUT and DELETE /v1/kv, /v1/txn, /v1/counters)",
          null);

  public static final UnsupportedHeaders OF_CLUSTER =
      new UnsupportedHeaders(
          CONDITIONS.guards(),
          CONDITIONS.conditions(),
          "omit it, because changes of the cluster are safe to repeat");

  public static final UnsupportedHeaders OF_ACCESS =
      onAnyCondition(
          "changes of users and roles have no conditions",
          "omit it, because the cluster would store the response, which may contain a secret");

  public static final UnsupportedHeaders OF_TOUCH =
      new UnsupportedHeaders(
          null,
          "to renew a key on a condition, put it again with ?ttl=30s and that condition",
          null);

  public static final UnsupportedHeaders OF_QUOTAS =
      onAnyCondition(
          "a change of a quota has no conditions",
          "a change of a quota is safe to repeat without it");

  public static final UnsupportedHeaders OF_IMPORT =
      onAnyCondition("an import has no conditions", "an import is safe to repeat without it");

  public static final UnsupportedHeaders OF_BATCH =
      onAnyCondition("put it into the headers of a call", "give each call a key of its own");

  /** Refuses all conditional headers, and gives {@code reason} for each of them. */
  public static UnsupportedHeaders onAnyCondition(String reason, @Nullable String idempotencyKey) {
    return new UnsupportedHeaders(reason, reason, idempotencyKey);
  }

  /** Throws {@link ProblemException} if a write has an unsupported header. */
  public void check(Exchange exchange) {
    if (exchange.isRead()) {
      return;
    }
    if (guards != null) {
      for (GuardKind kind : GuardHeaders.KINDS) {
        refuse(exchange, GuardHeaders.name(kind), guards);
      }
    }
    if (conditions != null) {
      refuse(exchange, HttpHeaders.IF_MATCH, conditions);
      refuse(exchange, HttpHeaders.IF_NONE_MATCH, conditions);
    }
    if (idempotencyKey != null) {
      refuse(exchange, HeaderNames.IDEMPOTENCY_KEY, idempotencyKey);
    }
  }

  private static void refuse(Exchange exchange, CharSequence name, String reason) {
    if (exchange.header(name) != null) {
      throw new ProblemException(
          Problem.of(ProblemCode.BAD_HEADER, name + " is not supported here: " + reason)
              .with("header", name.toString()));
    }
  }
}
