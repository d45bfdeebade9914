package io.lockstep.http.locks;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Verb;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a client may poll a ticket. A poll shows all locks of the ticket and can sign their
 * grants, so the client must have write permission for each of them.
 */
final class TicketPermission {
  private TicketPermission() {}

  /** Runs {@code poll} if the client may write {@code name} and the ticket's locks in the view. */
  static void beforePoll(
      Exchange exchange, KvView view, LockName name, TicketId ticket, Runnable poll) {
    List<LockName> locks = locksOf(view.ticket(ticket));
    List<LockName> polled = locks.contains(name) ? locks : List.of();
    exchange
        .access()
        .whenAllowed(Need.onLock(Verb.WRITE, name), () -> whenAllowed(exchange, polled, poll));
  }

  /**
   * Runs {@code show} if the client may write all locks in the result of a poll. A follower may
   * learn them only from this result.
   */
  static void beforeShowing(Exchange exchange, SubmissionResult result, Runnable show) {
    whenAllowed(
        exchange,
        result instanceof SubmissionResult.Done done ? locksOf(done.applied().result()) : List.of(),
        show);
  }

  private static void whenAllowed(Exchange exchange, List<LockName> locks, Runnable then) {
    if (locks.size() > 1) {
      exchange.access().whenAllowed(new AccessCheck.ForTicket(locks), then);
    } else {
      then.run();
    }
  }

  private static List<LockName> locksOf(Result ticket) {
    if (ticket instanceof Result.LockGranted granted) {
      return TicketRequests.names(granted);
    }
    List<LockName> locks = new ArrayList<>();
    if (ticket instanceof Result.LockQueued queued) {
      locks.add(queued.name());
      locks.addAll(queued.otherNames());
    }
    return locks;
  }
}
