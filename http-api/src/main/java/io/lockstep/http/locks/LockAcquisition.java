package io.lockstep.http.locks;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.RequestKeys;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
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
      throw FieldProblems.missing("names");
    }
    TreeSet<LockName> names = new TreeSet<>();
    for (String text : texts) {
      Bytes name = Bytes.utf8(text);
      Keys.requireName(name);
      if (!names.add(LockName.lock(name))) {
        throw FieldProblems.bad("names", "has the same name twice");
      }
    }
    return List.copyOf(names);
  }

  private void acquire(
      Exchange exchange, List<LockName> names, String path, AcquireBody options, JsonBody json) {
    if (options.request().waitMillis() > 0) {
      exchange.refuseInBatch("a wait");
    }
    if (options.signed()) {
      grants.requireKey();
    }
    RequestKey key = RequestKeys.of(exchange, json);
    // A durable ticket stays queued even when no request is waiting for it, so the command itself
    // does not wait. Instead, this node polls the ticket for as long as the client waits.
    long waitMillis = options.isDurable() ? 0 : options.request().waitMillis();
    LockAcquire command =
        new LockAcquire(
            names,
            options.holder(),
            options.request().withWait(waitMillis),
            options.queueTtlMillis(),
            coordinator.server(),
            options.isDurable() || key != null,
            coordinator.nonce(),
            waitMillis > 0,
            IntentHeaders.read(exchange));
    Mutations.whenAllowed(
        exchange,
        command,
        key,
        options.due(),
        request -> submit(exchange, request, command, path, options));
  }

  private void submit(
      Exchange exchange, Request request, LockAcquire command, String path, AcquireBody options) {
    long deadline = exchange.deadlineNanos(options.request().waitMillis());
    Reply reply = new Reply(exchange, options, deadline, path);
    LockWait lockWait =
        coordinator.acquire(
            request,
            command,
            options.isDurable()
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
   * Takes the result of the command to the client, in steps that call only later ones: wait for a
   * durable ticket, sign the grant, read its due time, and respond. A request skips the steps that
   * it has not asked for. Each step that waits gives up the result if the client disconnects.
   */
  private final class Reply extends AnswerTask {
    private final AcquireBody options;
    private final long deadlineNanos;
    private final String path;

    /** Accessed only on the event loop, and set before the result can arrive there. */
    @Nullable LockWait lockWait;

    Reply(Exchange exchange, AcquireBody options, long deadlineNanos, String path) {
      super(exchange);
      this.options = options;
      this.deadlineNanos = deadlineNanos;
      this.path = path;
    }

    @Override
    protected void undelivered(SubmissionResult result) {
      giveUp(result);
    }

    @Override
    protected void answered(SubmissionResult result) {
      if (options.isDurable()
          && result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockQueued queued) {
        awaitTicket(done, queued);
      } else {
        sign(result);
      }
    }

    /** Waits until the durable ticket is granted, or the client's wait times out. */
    private void awaitTicket(SubmissionResult.Done acquired, Result.LockQueued queued) {
      boolean replayed = acquired.applied().replayed();
      if (options.request().waitMillis() == 0 && !replayed) {
        afterWait(acquired);
        return;
      }
      // A replayed result may be out of date, so in that case the wait begins with a new poll. The
      // poll also restarts the ticket's queue_ttl.
      TicketWait wait =
          coordinator.poll(
              queued.name(),
              queued.ticket(),
              replayed ? null : acquired,
              options.request().waitMillis(),
              deadlineNanos,
              new AnswerTask(exchange()) {
                @Override
                protected void answered(SubmissionResult polled) {
                  afterWait(latest(acquired, polled));
                }
              });
      exchange()
          .onDisconnect(() -> {
            wait.cancel();
            giveUp(acquired);
          });
    }

    private void afterWait(SubmissionResult.Done done) {
      if (done.applied().result() instanceof Result.LockQueued queued) {
        TicketRequests.setLocation(exchange(), path, queued.ticket());
      }
      sign(done);
    }

    private void sign(SubmissionResult result) {
      if (options.signed()
          && result instanceof SubmissionResult.Done done
          && done.applied().result() instanceof Result.LockGranted granted) {
        exchange().onDisconnect(() -> giveUp(done));
        grants.sign(
            exchange(),
            TicketRequests.names(granted),
            granted.lease(),
            deadlineNanos,
            signed -> readDue(done, signed));
      } else {
        readDue(result, null);
      }
    }

    private void readDue(SubmissionResult result, GrantSigner.@Nullable SignedGrants signed) {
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

    /**
     * Releases the grant or cancels the ticket in {@code result}, which the client never learns. A
     * request with an idempotency key keeps them, because a retry can still get them.
     */
    private void giveUp(SubmissionResult result) {
      LockWait wait = lockWait;
      if (wait != null) {
        wait.undelivered(result);
      }
    }
  }

  /**
   * The result of the poll, with the {@code replayed} flag of the acquire. If the poll has failed,
   * the client still gets the ticket of its waiter.
   */
  private static SubmissionResult.Done latest(
      SubmissionResult.Done acquired, SubmissionResult polled) {
    if (!(polled instanceof SubmissionResult.Done done)) {
      return acquired;
    }
    AppliedResult applied = done.applied();
    return new SubmissionResult.Done(
        new AppliedResult(
            applied.index(), applied.revision(), acquired.applied().replayed(), applied.result()),
        done.timing(),
        done.countedFromNanos());
  }
}
