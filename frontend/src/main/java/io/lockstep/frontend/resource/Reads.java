package io.lockstep.frontend.resource;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Need;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LocalState;
import io.lockstep.service.RequestRefusal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves reads with the consistency that each request demands. */
public final class Reads {
  private static final String UNKNOWN_AGE = "unknown";

  private final Coordinator coordinator;
  private final Permissions permissions;

  public Reads(Coordinator coordinator) {
    this.coordinator = coordinator;
    this.permissions = new Permissions(coordinator);
  }

  /** Responds to a read from a view that is new enough. */
  public interface Reading {
    void read(Exchange exchange, KvView view);
  }

  /**
   * Reads the current state, or responds with the reason why that is impossible.
   *
   * @param need the permission that the client needs
   */
  public void current(Exchange exchange, Need need, Reading reading) {
    read(exchange, new Consistency.Linearizable(), need, reading);
  }

  /**
   * Reads a state that is as new as {@code wanted}, or responds with the reason why that is
   * impossible.
   *
   * @param need the permission that the client needs; checked against the state that is read
   */
  public void read(Exchange exchange, Consistency wanted, Need need, Reading reading) {
    read(exchange, wanted, 0, need, reading);
  }

  /**
   * As {@link #read(Exchange, Consistency, Need, Reading)}, for the state at a past revision. Other
   * nodes may have reached that revision earlier, so a stale or bounded read waits until this node
   * has reached it.
   *
   * @param atRevision 0 for the current state
   */
  public void read(
      Exchange exchange, Consistency wanted, long atRevision, Need need, Reading reading) {
    readChecked(
        exchange,
        wanted,
        atRevision,
        checked(wanted, List.of(new AccessCheck.ForNeed(need)), reading));
  }

  /** As {@link #read}, for a request that needs several permissions. */
  public void read(Exchange exchange, Consistency wanted, List<Need> needs, Reading reading) {
    List<AccessCheck> checks = needs.stream().<AccessCheck>map(AccessCheck.ForNeed::new).toList();
    readChecked(exchange, wanted, 0, checked(wanted, checks, reading));
  }

  /** As {@link #read}, with any check. */
  public void read(Exchange exchange, Consistency wanted, AccessCheck check, Reading reading) {
    readChecked(exchange, wanted, 0, checked(wanted, List.of(check), reading));
  }

  /**
   * As {@link #read}, for each known client. The response contains only the client's own data, or
   * {@code reading} checks the permissions for the rest.
   */
  public void readOwn(Exchange exchange, Consistency wanted, Reading reading) {
    read(exchange, wanted, new AccessCheck.ForAnyUser(), reading);
  }

  /** As {@link #read}, for a response that every client may see. */
  public void readPublic(Exchange exchange, Consistency wanted, Reading reading) {
    readChecked(exchange, wanted, 0, reading);
  }

  /**
   * Runs {@code then} if the cluster has reached the revision after which a watch or poll begins.
   * Otherwise that revision is from another cluster, and the client would miss all changes up to
   * it. This node may only be behind, so a linearizable read decides.
   */
  public void whenReached(Exchange exchange, long revision, Runnable then) {
    if (revision <= coordinator.view().revision()) {
      then.run();
      return;
    }
    readPublic(
        exchange,
        new Consistency.Linearizable(),
        (_, view) -> {
          if (revision > view.revision()) {
            throw new ProblemException(
                ProblemCode.CLUSTER_MISMATCH,
                ("the request continues after revision %s, but this cluster is only at %s, so it"
                        + " was probably recreated: discard your revision and read the state again")
                    .formatted(revision, view.revision()));
          }
          then.run();
        });
  }

  private void readChecked(
      Exchange exchange, Consistency wanted, long atRevision, Reading reading) {
    if (!coordinator.mayServe()) {
      throw new ProblemException(Problems.of(RequestRefusal.DIVERGED));
    }
    exchange.quota().countRequest();
    switch (wanted) {
      case Consistency.Linearizable linearizable ->
          coordinator.read(
              exchange.deadlineNanos(0),
              new Reply(
                  exchange,
                  () -> show(exchange, coordinator.local().view(), reading),
                  Problems::of));
      case Consistency.Stale stale -> reach(exchange, wanted, "at_revision", atRevision, reading);
      case Consistency.Bounded(long minRevision, long maxStalenessMillis) -> {
        // A read at a past revision does not need a later min_revision.
        if (atRevision == 0) {
          reach(exchange, wanted, "min_revision", minRevision, reading);
        } else {
          reach(exchange, wanted, "at_revision", atRevision, reading);
        }
      }
    }
  }

  /**
   * Wraps {@code reading} in a permission check. A stale or bounded read may see a state from
   * before the permission was granted. So if the check fails, such a read is repeated as a
   * linearizable read.
   */
  private Reading checked(Consistency wanted, List<AccessCheck> checks, Reading reading) {
    return (exchange, view) -> {
      boolean weak = !(wanted instanceof Consistency.Linearizable);
      if (weak && checks.stream().anyMatch(check -> isRefused(exchange, view, check))) {
        exchange.identity().identifyAgain();
        Consistency current = new Consistency.Linearizable();
        readChecked(exchange, current, 0, checked(current, checks, reading));
      } else {
        checks.forEach(check -> exchange.access().require(view, check));
        reading.read(exchange, view);
      }
    };
  }

  private boolean isRefused(Exchange exchange, KvView view, AccessCheck check) {
    return permissions.isRefused(exchange.identity(), view, check);
  }

  /**
   * Reads this node's own state when it has reached {@code revision}.
   *
   * @param parameter the query parameter that demanded the revision
   */
  private void reach(
      Exchange exchange, Consistency wanted, String parameter, long revision, Reading reading) {
    long deadline = exchange.deadlineNanos(0);
    Reply reply =
        new Reply(
            exchange,
            () -> local(exchange, wanted, coordinator.local(), reading),
            refusal ->
                revision == 0
                    ? Problems.of(refusal)
                    : Problems.of(refusal).with(parameter, revision));
    if (revision == 0) {
      reply.answered(null);
    } else if (coordinator.isBehind() && coordinator.view().revision() < revision) {
      reply.answered(RequestRefusal.BEHIND);
    } else {
      coordinator.awaitRevision(revision, deadline, reply);
    }
  }

  /**
   * Reads {@code state}, this node's own state. The response to a stale or bounded read contains
   * the age of the state. Throws if the state is too old.
   */
  public static void local(
      Exchange exchange, Consistency wanted, LocalState state, Reading reading) {
    String label = wanted.label();
    if (label != null) {
      exchange
          .with(HeaderNames.CONSISTENCY, label)
          .with(
              HeaderNames.STALENESS,
              state.isConfirmed() ? Long.toString(state.ageMillis()) : UNKNOWN_AGE);
    }
    if (wanted instanceof Consistency.Bounded bounded
        && bounded.maxStalenessMillis() != 0
        && !state.within(bounded.maxStalenessMillis())) {
      throw new ProblemException(tooStale(state, bounded.maxStalenessMillis()));
    }
    show(exchange, state.view(), reading);
  }

  private static void show(Exchange exchange, KvView view, Reading reading) {
    if (view.isUnloaded()) {
      throw new ProblemException(RecoveryProblem.loading());
    }
    exchange.response().errorRevision(view.revision());
    reading.read(exchange, view);
  }

  private static Problem tooStale(LocalState state, long maxStalenessMillis) {
    Problem problem =
        Problem.of(
                ProblemCode.TOO_STALE,
                state.isConfirmed()
                    ? "this node was last confirmed to be current " + state.ageMillis() + " ms ago"
                    : "this node has not been confirmed to be current since it started")
            .retryAfter(Problems.jittered())
            .with("max_staleness_ms", maxStalenessMillis);
    return state.isConfirmed() ? problem.with("staleness_ms", state.ageMillis()) : problem;
  }

  /** Continues a read on the loop of its exchange. */
  private final class Reply extends ReadTask {
    private final Runnable reading;
    private final Function<RequestRefusal, Problem> toProblem;

    Reply(Exchange exchange, Runnable reading, Function<RequestRefusal, Problem> toProblem) {
      super(exchange);
      this.reading = reading;
      this.toProblem = toProblem;
    }

    @Override
    protected void answered(@Nullable RequestRefusal refusal) {
      exchange().runFairly(() -> respond(refusal));
    }

    private void respond(@Nullable RequestRefusal refusal) {
      RequestRefusal reason =
          refusal == null && !coordinator.mayServe() ? RequestRefusal.DIVERGED : refusal;
      if (reason == null) {
        reading.run();
      } else {
        exchange().problem(toProblem.apply(reason));
      }
    }
  }
}
