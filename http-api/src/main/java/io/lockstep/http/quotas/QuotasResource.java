package io.lockstep.http.quotas;

import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.UnsupportedHeaders;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.users.AccessChanges;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /v1/quotas/}: sets and removes the quota of a prefix or a user. */
public final class QuotasResource implements Resource {
  /** The path prefix for key prefixes. */
  public static final String PREFIXES = "/v1/quotas/prefixes/";

  /** The path prefix for users. */
  public static final String USERS = "/v1/quotas/users/";

  private static final long ABSENT = -1;
  private static final UnsupportedHeaders UNSUPPORTED =
      UnsupportedHeaders.onAnyCondition(
          "a change of a quota has no conditions",
          "a change of a quota is safe to repeat without it");

  private final Mutations mutations;

  public QuotasResource(Mutations mutations) {
    this.mutations = mutations;
  }

  @Override
  public UnsupportedHeaders unsupportedHeaders() {
    return UNSUPPORTED;
  }

  @Override
  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    boolean ofUser = exchange.target().path().startsWith(USERS);
    switch (exchange.method()) {
      case "PUT" -> {
        exchange.route(ofUser ? "PUT /v1/quotas/users/{name}" : "PUT /v1/quotas/prefixes/{prefix}");
        QuotaSubject subject = subjectOf(exchange, ofUser);
        exchange.body(body -> set(exchange, parse(subject, JsonBody.parse(body))));
      }
      case "DELETE" -> {
        exchange.route(
            ofUser ? "DELETE /v1/quotas/users/{name}" : "DELETE /v1/quotas/prefixes/{prefix}");
        exchange.refuseBody();
        set(exchange, Quota.none(subjectOf(exchange, ofUser)));
      }
      default -> AllowedMethods.notAllowed(exchange, "PUT, DELETE");
    }
  }

  private static QuotaSubject subjectOf(Exchange exchange, boolean ofUser) {
    exchange.query().finish();
    if (ofUser) {
      return QuotaSubject.user(AccessChanges.name(exchange.target().bytesFrom(USERS.length())));
    }
    Bytes prefix = exchange.target().bytesFrom(PREFIXES.length());
    if (prefix.isEmpty()) {
      throw new ProblemException(
          ProblemCode.KEY_LENGTH,
          "the prefix is empty: give one, or limit all keys"
              + " with quota_bytes in /v1/cluster/limits");
    }
    Keys.requireNamePrefix(prefix);
    return QuotaSubject.prefix(prefix);
  }

  private static Quota parse(QuotaSubject subject, JsonBody json) {
    SortedMap<QuotaLimit, Long> limits = new TreeMap<>();
    List<QuotaLimit> possible = QuotaLimit.of(subject.kind());
    for (QuotaLimit limit : possible) {
      long max =
          limit.isSize()
              ? json.size(limit.text(), ABSENT)
              : json.number(limit.text(), limit.valueMin(), ABSENT);
      if (max > QuotaLimit.VALUE_MAX) {
        throw json.refuse(limit.text(), "must be at most 2^40");
      }
      if (max != ABSENT && max < limit.valueMin()) {
        throw json.refuse(limit.text(), "must be at least " + limit.valueMin());
      }
      if (max != ABSENT) {
        limits.put(limit, max);
      }
    }
    json.finish();
    if (limits.isEmpty()) {
      throw JsonBody.bad(
          possible.getFirst().text(), "or another limit is required; DELETE removes a quota");
    }
    return new Quota(subject, limits);
  }

  private void set(Exchange exchange, Quota quota) {
    mutations.submit(
        exchange,
        new Command.SetQuota(quota),
        Bytes.EMPTY,
        (x, applied, result) -> {
          QuotaSubject subject = quota.subject();
          JsonWriter json = x.json().begin().key(subject.kind().text(), subject.name());
          UsageReport.writeLimits(json, quota);
          x.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
        });
  }
}
