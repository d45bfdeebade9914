package io.lockstep.http.locks;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.RequestKeys;
import io.lockstep.frontend.resource.RunHeaders;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LockWait;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import io.lockstep.service.TicketWait;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock or permits, or campaigns in an election. Responds when the lock is granted, or
 * when the client's wait times out. After a timeout, a waiter stays in the queue only if it has a
 * durable ticket ({@code "keep":true}).
 */
final class LockAcquisition {
  private final Coordinator coordinator;
  private final GrantSigner grants;

  LockAcquisition(Coordinator coordinator, GrantSigner grants) {
    this.coordinator = coordinator;
    this.grants = grants;
  }

  /**
   * Serves a request for one name. {@code path} is the raw path of the request without the verb.
   */
  void serve(Exchange exchange, LockName name, String path) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      ScheduleFields schedule = name.kind() == LockKind.LOCK ? ScheduleFields.read(json) : null;
      acquire(exchange, List.of(name), path, AcquireBody.read(name.kind(), json, schedule), json);
    });
  }

  /** Serves a request for several locks, which are all granted together. */
  void serveTogether(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      List<LockName> names = names(json);
      AcquireBody options = AcquireBody.read(LockKind.LOCK, json, null);
      if (options.request().mode() != LockMode.EXCLUSIVE) {
        throw new ProblemException(
            Problem.of(
                    ProblemCode.NOT_ALLOWED,
                    "several locks can only be acquired in exclusive mode: omit the mode")
                .with("field", "mode"));
      }
      String first = names.getFirst().text().utf8();
      String encoded = URLEncoder.encode(first, StandardCharsets.UTF_8).replace("+", "%20");
      acquire(exchange, names, "/v1/locks/" + encoded, options, json);
    });
  }

  /** Reads the names, and returns them in ascending order as the command requires. */
  private static List<LockName> names(JsonBody json) {
    List<String> texts = json.texts("names", LockName.TOGETHER_MAX);
    if (texts == null || texts.isEmpty()) {
      throw JsonBody.missing("names");
    }
    TreeSet<LockName> names = new TreeSet<>();
    for (String text : texts) {
      Bytes name = Bytes.utf8(text);
      Keys.requireName(name);
      if (!names.add(LockName.lock(name))) {
        throw JsonBody.bad("names", "has the same name twice");
      }
    }
    return List.copyOf(names);
  }

  private void acquire(
      Exchange exchange, List<LockName> names, String path, AcquireBody options, JsonBody json) {
    if (options.signed()) {
      grants.requireKey();
    }
    RequestKey key = RequestKeys.of(exchange, json);
    boolean durable = options.queueTtlMillis() > 0;
    // A durable ticket stays queued even when no request is waiting for it, so the command itself
    // does not wait. Instead, this node polls the ticket for as long as the client waits.
    long waitMillis = durable ? 0 : options.request().waitMillis();
    LockAcquire command =
        new LockAcquire(
            names,
            options.holder(),
            options.request().withWait(waitMillis),
            options.queueTtlMillis(),
            coordinator.server(),
            durable || key != null,
            coordinator.nonce(),
            waitMillis > 0,
            IntentHeaders.read(exchange));
    exchange
        .access()
        .whenAllowed(
            new AccessCheck.ForCommand(
                command, CommandTraits.of(command, RunInfo.NONE.with(options.due()))),
            () -> submit(exchange, command, key, path, options));
  }

  private void submit(
      Exchange exchange,
      LockAcquire command,
      @Nullable RequestKey key,
      String path,
      AcquireBody options) {
    boolean durable = options.queueTtlMillis() > 0;
    long deadline = exchange.deadlineNanos(options.request().waitMillis());
    Reply reply =
        durable
            ? new DurableReply(exchange, options, deadline, path)
            : new Reply(exchange, options, deadline);
    LockWait lockWait =
        coordinator.acquire(
            exchange
                .identity()
                .request(key, command)
                .with(RunHeaders.read(exchange).with(options.due())),
            command,
            durable
                ? deadline - TimeUnit.MILLISECONDS.toNanos(options.request().waitMillis())
                : deadline,
            reply);
    reply.lockWait = lockWait;
    exchange.onDisconnect(lockWait::cancel);
  }

  /** The due time of the recorded run. If this node has no such record, its own clock decides. */
  private String dueOf(Result.LockGranted granted, ScheduleFields schedule) {
    Job job =
        coordinator.mayServe()
            ? coordinator.view().jobs().get(new JobName(granted.name().text(), true))
            : null;
    Run run = job == null ? null : job.runOf(granted.lease());
    long known = run == null ? 0 : run.start().dueMillis();
    known = known > 0 ? known : schedule.due().namedMillis();
    return schedule
        .times()
        .text(known > 0 ? known : schedule.times().dueAt(coordinator.wallMillis()));
  }

  /**
   * Responds with the result, and releases the grant if the client disconnects before it gets the
   * response.
   */
  private class Reply extends AnswerTask {
    final AcquireBody options;
    final long deadlineNanos;

    /** Accessed only on the event loop, and set before the result can arrive there. */
    @Nullable LockWait lockWait;

    Reply(Exchange exchange, AcquireBody options, long deadlineNanos) {
      super(exchange);
      this.options = options;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    protected void arrived(SubmissionResult result) {
      if (exchange().isOver()) {
        giveUp(result);
      }
      super.arrived(result);
    }

    /**
     * Releases the grant or cancels the ticket in {@code result}, because the client has
     * disconnected.
     */
    final void giveUp(SubmissionResult result) {
      LockWait wait = lockWait;
      if (wait != null) {
        wait.undelivered(result);
      }
    }

    @Override
    protected void answered(SubmissionResult result) {
      if (options.signed()
          && result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockGranted granted) {
        exchange().onDisconnect(() -> giveUp(done));
        grants.sign(
            exchange(),
            TicketRequests.names(granted),
            granted.lease(),
            deadlineNanos,
            signed -> finish(done, signed));
      } else {
        finish(result, null);
      }
    }

    private void finish(SubmissionResult result, GrantSigner.@Nullable SignedGrants signed) {
      ScheduleFields schedule = options.schedule();
      if (schedule != null
          && result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockGranted granted) {
        exchange().onDisconnect(() -> giveUp(done));
        coordinator.awaitRevision(
            done.applied().revision(),
            deadlineNanos,
            new ReadTask(exchange()) {
              @Override
              protected void answered(@Nullable RequestRefusal refusal) {
                respond(result, signed, dueOf(granted, schedule));
              }
            });
      } else {
        respond(result, signed, null);
      }
    }

    private void respond(
        SubmissionResult result, GrantSigner.@Nullable SignedGrants signed, @Nullable String due) {
      TicketRequests.answer(exchange(), options.request().permits(), signed, due, result);
    }
  }

  /**
   * Responds with the grant, or with the durable ticket if the wait times out. A client that
   * disconnects before that never learns its ticket, so its waiter is removed from the queue. The
   * exception is a request with an idempotency key, because a retry can still get the ticket.
   */
  private final class DurableReply extends Reply {
    private final String path;

    DurableReply(Exchange exchange, AcquireBody options, long deadlineNanos, String path) {
      super(exchange, options, deadlineNanos);
      this.path = path;
    }

    @Override
    protected void answered(SubmissionResult result) {
      if (result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockQueued queued) {
        queued(done, queued);
      } else {
        super.answered(result);
      }
    }

    private void queued(SubmissionResult.Done done, Result.LockQueued queued) {
      boolean replayed = done.applied().replayed();
      if (options.request().waitMillis() == 0 && !replayed) {
        setLocation(done);
        super.answered(done);
        return;
      }
      // A replayed result may be out of date, so in that case the wait begins with a new poll. The
      // poll also restarts the ticket's queue_ttl.
      TicketWait wait =
          coordinator.poll(
              queued.name(),
              queued.ticket(),
              replayed ? null : done,
              options.request().waitMillis(),
              deadlineNanos,
              new PollReply(done));
      exchange()
          .onDisconnect(() -> {
            wait.cancel();
            giveUp(done);
          });
    }

    private void setLocation(SubmissionResult.Done done) {
      if (done.applied().result() instanceof Result.LockQueued queued) {
        TicketRequests.setLocation(exchange(), path, queued.ticket());
      }
    }

    /** Responds when the client's wait for the durable ticket has ended. */
    private final class PollReply extends AnswerTask {
      private final SubmissionResult.Done queued;

      PollReply(SubmissionResult.Done queued) {
        super(DurableReply.this.exchange());
        this.queued = queued;
      }

      @Override
      protected void answered(SubmissionResult result) {
        // If the poll failed, the client still gets the ticket of its waiter.
        SubmissionResult.Done latest =
            result instanceof SubmissionResult.Done done ? withReplayed(done) : queued;
        setLocation(latest);
        DurableReply.super.answered(latest);
      }

      /** Returns the result of the poll with the {@code replayed} flag of the acquire request. */
      private SubmissionResult.Done withReplayed(SubmissionResult.Done done) {
        AppliedResult polled = done.applied();
        return new SubmissionResult.Done(
            new AppliedResult(
                polled.index(), polled.revision(), queued.applied().replayed(), polled.result()),
            done.timing(),
            done.countedFromNanos());
      }
    }
  }
}
