package io.lockstep.http.locks;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests that a lock holder uses to renew or release its grant. The winner of an
 * election can also publish another value, or transfer the election to a candidate.
 */
final class HolderRequests {
  private final Mutations mutations;
  private final GrantSigner grants;

  HolderRequests(Mutations mutations, GrantSigner grants) {
    this.mutations = mutations;
    this.grants = grants;
  }

  /** Reads the token or the lease that identifies the client's grant. */
  private static GrantReference grant(JsonBody json) {
    long token = json.number("token", 1, /* absent= */ 0);
    String lease = json.text("lease");
    if ((token == 0) == (lease == null)) {
      throw FieldProblems.bad("token", "or field 'lease' is required, but not both");
    }
    if (lease == null) {
      return new GrantReference.ByToken(token);
    }
    LeaseId id = LeaseId.parse(lease);
    if (id == null) {
      throw FieldProblems.bad("lease", "is not a lease id");
    }
    return new GrantReference.ByLease(id);
  }

  /** Releases a lock or permits, or resigns from an election. A lock can have a delay. */
  void release(Exchange exchange, LockName name) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      GrantReference grant = grant(json);
      long after = name.kind() == LockKind.LOCK ? json.duration("after", 0) : 0;
      json.finish();
      if (after > Limits.LEASE_TTL_MILLIS_HIGHEST) {
        throw Durations.outOfRange("after", 0, Limits.LEASE_TTL_MILLIS_HIGHEST);
      }
      if (after == 0) {
        mutations.submit(
            exchange, new Command.LockRelease(name, grant), json, HolderRequests::released);
      } else {
        Command release = new Command.ReleaseAfter(name, grant, after);
        mutations.submit(exchange, release, json, HolderRequests::releasing);
      }
    });
  }

  private static void releasing(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.LockReleased released = Mutations.expect(Result.LockReleased.class, result);
    answer(exchange, applied, "releasing", released.name(), released.token(), null);
  }

  private static void released(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.LockReleased released = Mutations.expect(Result.LockReleased.class, result);
    String state = released.name().kind() == LockKind.ELECTION ? "resigned" : "released";
    answer(exchange, applied, state, released.name(), released.token(), null);
  }

  /** Replaces the value that the winner of an election publishes. */
  void proclaim(Exchange exchange, LockName name) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      GrantReference grant = grant(json);
      Bytes value = json.bytes("value", "value_base64");
      json.finish();
      if (value == null) {
        throw FieldProblems.missing("value");
      }
      mutations.submit(
          exchange, new Command.Proclaim(name, grant, value), json, HolderRequests::proclaimed);
    });
  }

  private static void proclaimed(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.Proclaimed proclaimed = Mutations.expect(Result.Proclaimed.class, result);
    answer(exchange, applied, "elected", proclaimed.name(), proclaimed.token(), null);
  }

  /** Makes a candidate the winner of an election, in place of the client. */
  void transfer(Exchange exchange, LockName name) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      GrantReference grant = grant(json);
      String to = json.text("to");
      json.finish();
      if (to == null) {
        throw FieldProblems.missing("to");
      }
      mutations.submit(
          exchange,
          new Command.Transfer(name, grant, BodyFields.checkedText("to", to)),
          json,
          HolderRequests::transferred);
    });
  }

  private static void transferred(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.Transferred winner = Mutations.expect(Result.Transferred.class, result);
    answer(exchange, applied, "transferred", winner.name(), winner.token(), winner.owner());
  }

  /**
   * Responds with the new state of the grant. Omits {@code token} if it is 0, and {@code owner} if
   * it is null.
   */
  private static void answer(
      Exchange exchange,
      AppliedResult applied,
      String state,
      LockName name,
      long token,
      @Nullable String owner) {
    JsonWriter json = exchange.json().begin().field("state", state).key("name", name.text());
    if (token > 0) {
      json.field("token", token);
    }
    if (owner != null) {
      json.field("owner", owner);
    }
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }

  /** Renews the lease of the grant. A lock can get a new TTL. */
  void renew(Exchange exchange, LockName name) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      GrantReference grant = grant(json);
      boolean signed = AcquireBody.signed(json);
      long ttl = name.kind() == LockKind.LOCK ? TimeToLive.of(json, -1) : -1;
      json.finish();
      if (signed) {
        grants.requireKey();
      }
      mutations.submit(
          exchange,
          ttl < 0
              ? new Command.Renew(List.of(new Renewal.OfGrant(name, grant)))
              : new Command.RenewWithTtl(name, grant, ttl),
          json,
          (x, applied, result) -> renewed(x, signed, applied, result));
    });
  }

  private void renewed(
      Exchange exchange, boolean signed, AppliedResult applied, Result.Success result) {
    RenewalResult renewal = Mutations.expect(Result.Renewed.class, result).results().getFirst();
    switch (renewal) {
      case RenewalResult.Held(Result.LockGranted held) -> {
        if (signed) {
          grants.sign(
              exchange,
              List.of(held.name()),
              held.lease(),
              exchange.deadlineNanos(0),
              token -> answerRenewed(exchange, token, applied, held));
        } else {
          answerRenewed(exchange, null, applied, held);
        }
      }
      case RenewalResult.Alive alive -> throw Mutations.unexpected(result);
      case RenewalResult.Polled polled -> throw Mutations.unexpected(result);
      case RenewalResult.Refused refused ->
          Mutations.refuse(exchange, applied, refused.failure(), null);
    }
  }

  private static void answerRenewed(
      Exchange exchange,
      GrantSigner.@Nullable SignedGrants signed,
      AppliedResult applied,
      Result.LockGranted held) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .key("name", held.name().text())
            .field("state", LockFields.heldState(held.name().kind()))
            .field("token", held.token())
            .field("lease", held.lease().toString());
    LeaseFields.write(exchange, json, held.ttlMillis(), held.expiresInMillis());
    GrantSigner.SignedGrants.write(json, signed, List.of(held.name()));
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }
}
