package io.lockstep.http.leases;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;

/** {@code /v1/leases}: grants, shows, renews and revokes leases. */
public final class LeasesResource {
  private static final int RENEWALS_MAX = 10_000;
  private static final int ATTACHED_MAX = 10_000;

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public LeasesResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  public void grant(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long ttl = TimeToLive.of(json, TimeToLive.TTL_MILLIS_DEFAULT);
      List<Label> labels = LeaseLabels.of(json.textMap("labels", Label.COUNT_MAX));
      json.finish();
      mutations.submit(
          exchange,
          new Command.LeaseGrant(ttl, coordinator.nonce(), labels),
          json,
          LeasesResource::granted);
    });
  }

  private static void granted(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.LeaseGranted granted = Mutations.expect(Result.LeaseGranted.class, result);
    String id = granted.lease().toString();
    JsonWriter json = exchange.json().begin().field("id", id);
    LeaseFields.write(exchange, json, granted.ttlMillis(), granted.expiresInMillis());
    exchange.with(HttpHeaders.LOCATION, "/v1/leases/" + id);
    exchange.answer(201, applied.revision(), json.field("revision", applied.revision()).end());
  }

  public void renew(Exchange exchange) {
    LeaseId id = idOf(exchange.parameter().bytes().utf8());
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      json.finish();
      mutations.submit(
          exchange, new Command.Renew(List.of(new Renewal.OfLease(id))), json, this::renewed);
    });
  }

  private void renewed(Exchange exchange, AppliedResult applied, Result.Success result) {
    RenewalResult renewal = Mutations.expect(Result.Renewed.class, result).results().getFirst();
    switch (renewal) {
      case RenewalResult.Alive alive -> {
        JsonWriter json = exchange.json().begin().field("id", alive.lease().toString());
        LeaseFields.write(
            exchange, json, alive.ttlMillis(), alive.expiresInMillis(), alive.maxTimestampMillis());
        GrantReportFields.write(json, alive.grants(), exchange.access().reader(coordinator.view()));
        exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
      }
      case RenewalResult.Held held -> throw Mutations.unexpected(held.grant());
      case RenewalResult.Polled polled -> throw Mutations.unexpected(polled.state());
      case RenewalResult.Refused refused ->
          Mutations.refuse(exchange, applied, refused.failure(), null);
    }
  }

  public void renewMany(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      List<String> ids = json.texts("ids", RENEWALS_MAX);
      json.finish();
      if (ids == null || ids.isEmpty()) {
        throw FieldProblems.missing("ids");
      }
      List<Renewal> renewals = new ArrayList<>(ids.size());
      for (String id : ids) {
        LeaseId lease = LeaseId.parse(id);
        if (lease == null) {
          throw FieldProblems.bad("ids", "has an element that is not a lease id");
        }
        renewals.add(new Renewal.OfLease(lease));
      }
      mutations.submit(
          exchange,
          new Command.Renew(renewals),
          json,
          (x, applied, result) -> renewedMany(x, ids, applied, result));
    });
  }

  private void renewedMany(
      Exchange exchange, List<String> ids, AppliedResult applied, Result.Success result) {
    List<RenewalResult> results = Mutations.expect(Result.Renewed.class, result).results();
    Authorization reader = exchange.access().reader(coordinator.view());
    JsonWriter json = exchange.json().begin().name("results").beginArray();
    for (int i = 0; i < results.size(); i++) {
      json.begin().field("id", ids.get(i));
      switch (results.get(i)) {
        case RenewalResult.Alive alive -> {
          LeaseFields.write(
              exchange,
              json,
              alive.ttlMillis(),
              alive.expiresInMillis(),
              alive.maxTimestampMillis());
          GrantReportFields.write(json, alive.grants(), reader);
        }
        case RenewalResult.Held held -> throw Mutations.unexpected(held.grant());
        case RenewalResult.Polled polled -> throw Mutations.unexpected(polled.state());
        case RenewalResult.Refused refused -> writeRefused(json, refused.failure());
      }
      json.end();
    }
    json.endArray().field("revision", applied.revision()).end();
    exchange.answer(200, applied.revision(), json);
  }

  private static void writeRefused(JsonWriter json, Failure failure) {
    Problem problem = Problems.of(failure, null);
    json.field("code", problem.code().text()).field("status", problem.status());
  }

  public void revoke(Exchange exchange) {
    LeaseId id = idOf(exchange.parameter().text());
    exchange.query().finish();
    exchange.refuseBody();
    mutations.submit(
        exchange,
        new Command.LeaseRevoke(id),
        Bytes.EMPTY,
        (x, applied, result) -> {
          Result.LeaseRevoked revoked = Mutations.expect(Result.LeaseRevoked.class, result);
          x.answer(
              200,
              applied.revision(),
              x.json()
                  .begin()
                  .field("id", revoked.lease().toString())
                  .field("keys_deleted", revoked.keysDeleted())
                  .field("revision", applied.revision())
                  .end());
        });
  }

  public void show(Exchange exchange) {
    LeaseId id = idOf(exchange.parameter().text());
    boolean attached = exchange.query().flag("attached");
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    exchange.refuseBody();
    reads.read(
        exchange,
        consistency,
        new Need.OnLease(id, Verb.READ),
        (x, view) -> show(x, view, id, attached));
  }

  private static void show(Exchange exchange, KvView view, LeaseId id, boolean attached) {
    Authorization reader = exchange.access().reader(view);
    LeaseView lease = view.lease(id, attached ? ATTACHED_MAX : 0, reader);
    if (lease == null) {
      exchange.problem(Problems.of(view.missingLeaseFailure(id), null));
      return;
    }
    long revision = view.revision();
    ListResponse response =
        new ListResponse(exchange, revision)
            .then(json ->
                PreviewFields.write(LeaseLabels.write(json.begin(), lease), view, id, reader));
    if (attached) {
      response
          .list("keys", lease.keys(), Keys::writeElement)
          .list("locks", namesOf(LockKind.LOCK, lease.locks()), Keys::writeElement)
          .list("waiting_for", namesOf(LockKind.LOCK, lease.waitingFor()), Keys::writeElement)
          .list("elections", namesOf(LockKind.ELECTION, lease.locks()), Keys::writeElement)
          .list("candidacies", namesOf(LockKind.ELECTION, lease.waitingFor()), Keys::writeElement)
          .list("semaphores", namesOf(LockKind.SEMAPHORE, lease.locks()), Keys::writeElement)
          .list(
              "waiting_for_permits",
              namesOf(LockKind.SEMAPHORE, lease.waitingFor()),
              Keys::writeElement);
    }
    response.then(json -> json.field("revision", revision).end()).send();
  }

  private static List<Bytes> namesOf(LockKind kind, List<LockName> names) {
    return names.stream().filter(name -> name.kind() == kind).map(LockName::text).toList();
  }

  private static LeaseId idOf(String text) {
    LeaseId id = LeaseId.parse(text);
    if (id == null) {
      throw new ProblemException(Problem.of(ProblemCode.LEASE_NOT_FOUND, "this is not a lease id"));
    }
    return id;
  }
}
