package io.lockstep.http.quotas;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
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
public final class QuotasResource {
  private static final long ABSENT = -1;

  private final QuotaSubject.Kind kind;
  private final Mutations mutations;

  public QuotasResource(QuotaSubject.Kind kind, Mutations mutations) {
    this.kind = kind;
    this.mutations = mutations;
  }

  public void put(Exchange exchange) {
    QuotaSubject subject = subjectOf(exchange);
    exchange.body(body -> set(exchange, parse(subject, JsonBody.parse(body))));
  }

  public void delete(Exchange exchange) {
    exchange.refuseBody();
    set(exchange, Quota.none(subjectOf(exchange)));
  }

  private QuotaSubject subjectOf(Exchange exchange) {
    exchange.query().finish();
    if (kind == QuotaSubject.Kind.USER) {
      return QuotaSubject.user(AccessChanges.nameOf(exchange));
    }
    Bytes prefix = exchange.parameter().bytes();
    if (prefix.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.KEY_LENGTH,
                  "the prefix is empty: give one, or limit all keys with the cluster's limit"
                      + " quota_bytes")
              .withHttpAdvice("POST /v1/cluster/limits sets quota_bytes"));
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
      throw FieldProblems.bad(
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
