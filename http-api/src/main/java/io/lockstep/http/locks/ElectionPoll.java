package io.lockstep.http.locks;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.LongPoll;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.http.resource.PollQuery;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.service.LocalState;

/**
 * {@code GET /v1/elections/{name}?since=44&wait=30s}: responds with the election as soon as its
 * winner or its value has changed after revision {@code since}, or with 204 when the wait ends.
 */
record ElectionPoll(LockName name, Consistency consistency) implements LongPoll.Ending {
  private static final int CANDIDATE_BYTES = 256;

  static void serve(Exchange exchange, LockName name, Reads reads, WatchHub hub) {
    PollQuery query = PollQuery.of(exchange, "history");
    ElectionPoll poll = new ElectionPoll(name, query.consistency());
    reads.read(
        exchange,
        query.consistency(),
        Need.onLock(Verb.READ, name),
        (x, view) -> {
          LockView election = view.lock(name, 0);
          HolderInfo winner = election == null ? null : election.holder();
          if (winner != null && winner.token() > query.since()) {
            poll.show(x, view);
          } else {
            // Only the history tells when a value was published, or when the last winner left.
            Selection selection = new Selection.One(Topic.ELECTION, name.text());
            reads.whenReached(
                x,
                query.since(),
                () -> hub.poll(x, selection, query.since(), query.waitMillis(), poll));
          }
        });
  }

  private void show(Exchange exchange, KvView view) {
    LockStatus.show(
        exchange, view, consistency instanceof Consistency.Stale, name, /* from= */ null);
  }

  @Override
  public void changed(Exchange exchange, LocalState state) {
    Reads.local(exchange, consistency, state, this::show);
  }

  @Override
  public int changedBytes(KvView view) {
    LockView election = view.lock(name, 0);
    if (election == null) {
      return 0;
    }
    int candidates = (int) Math.min(election.queueLength(), LockStatus.SHOWN_MAX);
    return election.value().length() + candidates * CANDIDATE_BYTES;
  }

  @Override
  public void unchanged(Exchange exchange, LocalState state) {
    Reads.local(exchange, consistency, state, (x, view) -> x.sendEmpty(204, view.revision()));
  }

  @Override
  public void compacted(Exchange exchange, LocalState state) {
    KvView view = state.view();
    throw new ProblemException(Keys.compacted(view, view.events().grantsCompacted() + 1));
  }
}
