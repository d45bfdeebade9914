package io.lockstep.http.locks;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.LockProblems;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import io.lockstep.service.TicketWait;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code ?ticket=t-9} on a lock, an election or a semaphore: a GET polls a durable ticket,
 * and a DELETE cancels it. Also writes the responses that have a ticket or a grant.
 */
final class TicketRequests {
  private static final String PARAMETER = "ticket";

  private static final long WAIT_MILLIS_MAX = 60_000;

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final GrantSigner grants;

  TicketRequests(Coordinator coordinator, Mutations mutations, GrantSigner grants) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.grants = grants;
  }

  static boolean hasTicket(Exchange exchange) {
    return exchange.query().has(PARAMETER);
  }

  /**
   * Responds with the ticket's status, either once or as an event stream that lasts until the lock
   * is granted.
   */
  void poll(Exchange exchange, LockName name) {
    exchange.refuseBody();
    exchange.response().varies(HeaderNames.ACCEPT);
    boolean stream =
        AcceptHeader.prefersSecond(
            exchange.list(HttpHeaders.ACCEPT), "application/json", "text/event-stream");
    Query query = exchange.query();
    TicketId ticket = ticket(query);
    String text = query.text("wait");
    long waitMillis = text == null ? 0 : Durations.millis("wait", text, 0, WAIT_MILLIS_MAX);
    if (stream && text != null) {
      throw Query.bad("wait", "does not apply to an event stream, which lasts until the grant");
    }
    boolean signed = query.flag("signed");
    if (stream && signed) {
      throw Query.bad(
          "signed", "does not apply to an event stream: poll the ticket after the grant");
    }
    query.finish();
    if (signed) {
      grants.requireKey();
    }
    Runnable poll =
        stream
            ? new TicketStream(coordinator, exchange, name, ticket)::start
            : () -> {
              long deadline = exchange.deadlineNanos(waitMillis);
              Reply reply = new Reply(exchange, signed, deadline);
              TicketWait wait = coordinator.poll(name, ticket, null, waitMillis, deadline, reply);
              exchange.onDisconnect(wait::cancel);
            };
    TicketPermission.beforePoll(exchange, coordinator.view(), name, ticket, poll);
  }

  /** Removes the waiter from the queue, or releases the lock if the ticket was granted. */
  void cancel(Exchange exchange, LockName name) {
    exchange.refuseBody();
    TicketId ticket = ticket(exchange.query());
    exchange.query().finish();
    mutations.submit(
        exchange,
        new Command.CancelWait(name, ticket),
        Bytes.EMPTY,
        (x, applied, result) -> cancelled(x, name, applied, result));
  }

  private static void cancelled(
      Exchange exchange, LockName name, AppliedResult applied, Result.Success result) {
    boolean wasGranted = Mutations.expect(Result.WaitCancelled.class, result).wasGranted();
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("state", wasGranted ? "released" : "left")
            .key("name", name.text());
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }

  private static TicketId ticket(Query query) {
    String text = query.text(PARAMETER);
    TicketId ticket = text == null ? null : TicketId.parse(text);
    if (ticket == null) {
      throw Query.bad(PARAMETER, "must be a ticket from an acquire, such as t-9");
    }
    return ticket;
  }

  /**
   * Responds with a ticket or a grant.
   *
   * @param permits the permits that the client requested. The response reports them if {@code
   *     result} has no permits. That is correct because the request would have failed if the lease
   *     held a different number
   * @param signed the signed grants; null if the client did not request them
   */
  static void answer(
      Exchange exchange,
      Permits permits,
      GrantSigner.@Nullable SignedGrants signed,
      @Nullable String due,
      SubmissionResult result) {
    if (result instanceof SubmissionResult.Done done
        && done.applied().result() instanceof Failure.Deadlock deadlock) {
      exchange.record().applied(done.applied());
      exchange.response().errorRevision(done.applied().revision());
      if (done.applied().replayed()) {
        exchange.with(HeaderNames.IDEMPOTENCY_REPLAYED, HeaderNames.TRUE);
      }
      exchange.problem(problemOf(exchange, deadlock));
      return;
    }
    Mutations.finish(
        exchange,
        result,
        null,
        (x, applied, success) -> {
          JsonWriter json = x.json();
          int status = write(x, json, permits, success);
          if (success instanceof Result.LockGranted granted) {
            writeWaited(x, json, result);
            if (due != null) {
              json.field("due", due);
            }
            GrantSigner.SignedGrants.write(json, signed, names(granted));
          }
          x.answer(status, applied.revision(), json.field("revision", applied.revision()).end());
        });
  }

  /** Writes {@code waited_ms} if the grant in {@code result} came after a wait. */
  static void writeWaited(Exchange exchange, JsonWriter json, SubmissionResult result) {
    if (result instanceof SubmissionResult.Done done) {
      done.countedFromNanos()
          .ifPresent(from -> json.field("waited_ms", exchange.record().millisUntil(from)));
    }
  }

  /**
   * Writes a ticket or a grant as a JSON object, and returns the HTTP status. The caller adds the
   * last fields and closes the object.
   */
  static int write(Exchange exchange, JsonWriter json, Permits permits, Result.Success result) {
    if (result instanceof Result.LockGranted granted) {
      writeGrant(exchange, json.begin(), permits, granted);
      return 200;
    }
    Result.LockQueued queued = Mutations.expect(Result.LockQueued.class, result);
    writeNames(json.begin().field("state", "queued"), queued.name(), queued.otherNames());
    json.field(PARAMETER, queued.ticket().toString())
        .field("position", queued.position())
        .field("expires_in_ms", queued.remainingWaitMillis());
    return 202;
  }

  /** The problem of a deadlock names the locks that the client may read or take. */
  static Problem problemOf(Exchange exchange, Failure failure) {
    if (!(failure instanceof Failure.Deadlock(Cycle cycle))) {
      return Problems.of(failure, null);
    }
    VisibleNames names = VisibleNames.of(exchange, exchange.serverContext().requireAccess().view());
    return LockProblems.deadlock(cycle, name -> names.mayRead(name) || names.mayTake(name));
  }

  private static void writeGrant(
      Exchange exchange, JsonWriter json, Permits permits, Result.LockGranted granted) {
    json.field("state", LockFields.heldState(granted.name().kind()));
    writeNames(json, granted.name(), granted.otherNames());
    switch (granted.name().kind()) {
      case LOCK -> json.field("mode", LockFields.text(granted.mode()));
      case ELECTION -> {}
      case SEMAPHORE -> {
        Permits held = granted.permits().equals(Permits.NONE) ? permits : granted.permits();
        json.field("permits", held.count()).field("limit", held.limit());
      }
    }
    json.field("token", granted.token()).field("lease", granted.lease().toString());
    LeaseFields.write(exchange, json, granted.ttlMillis(), granted.expiresInMillis());
  }

  /** The names that were granted together, in order. */
  static List<LockName> names(Result.LockGranted granted) {
    List<LockName> names = new ArrayList<>(granted.otherNames().size() + 1);
    names.add(granted.name());
    names.addAll(granted.otherNames());
    return names;
  }

  /** Writes {@code name} for one lock, and {@code names} for several. */
  private static void writeNames(JsonWriter json, LockName first, List<LockName> also) {
    if (also.isEmpty()) {
      json.key("name", first.text());
      return;
    }
    json.name("names").beginArray().utf8(first.text());
    also.forEach(name -> json.utf8(name.text()));
    json.endArray();
  }

  /**
   * Sets the header {@code Location} to the URL that polls the ticket. {@code path} is the raw path
   * of the lock.
   */
  static void setLocation(Exchange exchange, String path, TicketId ticket) {
    Target target = new Target(path, PARAMETER + "=" + ticket);
    exchange.with(HttpHeaders.LOCATION, target.encoded());
  }

  /** Responds with the result of a poll, signed if the client requested it. */
  private final class Reply extends AnswerTask {
    private final boolean signed;
    private final long deadlineNanos;

    Reply(Exchange exchange, boolean signed, long deadlineNanos) {
      super(exchange);
      this.signed = signed;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    protected void answered(SubmissionResult result) {
      TicketPermission.beforeShowing(exchange(), result, () -> show(result));
    }

    private void show(SubmissionResult result) {
      if (result instanceof SubmissionResult.Unknown) {
        // The poll may have restarted the ticket's queue_ttl, but its result is unknown.
        exchange().problem(Problems.of(RequestRefusal.NOT_CONFIRMED));
      } else if (signed
          && result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockGranted granted) {
        grants.sign(
            exchange(),
            names(granted),
            granted.lease(),
            deadlineNanos,
            grant -> finish(done, grant));
      } else {
        finish(result, null);
      }
    }

    private void finish(SubmissionResult result, GrantSigner.@Nullable SignedGrants grant) {
      TicketRequests.answer(exchange(), Permits.NONE, grant, null, result);
    }
  }
}
