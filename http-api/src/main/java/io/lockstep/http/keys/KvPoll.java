package io.lockstep.http.keys;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.LongPoll;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.http.resource.PollQuery;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.LocalState;
import io.vertx.core.http.HttpHeaders;

/**
 * {@code GET /v1/kv/{key}?since=44&wait=30s}: responds with the key as soon as it has changed after
 * revision {@code since}, or with 204 if it has not changed before the wait ends.
 */
final class KvPoll {
  private final Reads reads;
  private final WatchHub hub;

  KvPoll(Reads reads, WatchHub hub) {
    this.reads = reads;
    this.hub = hub;
  }

  void serve(Exchange exchange, Bytes key, boolean raw) {
    PollQuery poll = PollQuery.of(exchange, "at_revision", "at_time");
    long since = poll.since();
    Consistency consistency = poll.consistency();
    if (exchange.list(HttpHeaders.IF_MATCH) != null
        || exchange.list(HttpHeaders.IF_NONE_MATCH) != null) {
      throw new ProblemException(
          ProblemCode.BAD_HEADER, "since cannot be combined with If-Match or If-None-Match");
    }
    reads.read(
        exchange,
        consistency,
        Need.onKey(Verb.READ, key),
        (x, view) -> {
          KeyRecord record = view.get(key);
          if (record != null && record.meta().modRevision() > since) {
            show(x, view, key, raw);
          } else {
            // If the key exists, it has not changed between "since" and this view, so the poll can
            // skip those revisions. If it is missing, it may have been deleted after "since", so
            // the poll must start at "since".
            long after = record == null ? since : Math.max(since, view.revision());
            Selection selection = new Selection.OneKey(key);
            Ending ending = new Ending(consistency, key, raw);
            reads.whenReached(
                x, since, () -> hub.poll(x, selection, after, poll.waitMillis(), ending));
          }
        });
  }

  private static void show(Exchange exchange, KvView view, Bytes key, boolean raw) {
    KeyRecord record = view.get(key);
    if (record == null) {
      exchange.problem(KvGet.absent(key, view.revision()));
      return;
    }
    exchange.with(HttpHeaders.ETAG, Keys.etag(record.meta().modRevision()));
    KvGet.show(exchange, view, record, raw);
  }

  /**
   * Responds when the wait ends. If the read is not linearizable, the response reports how stale
   * the state is at that moment.
   */
  private record Ending(Consistency consistency, Bytes key, boolean raw)
      implements LongPoll.Ending {
    @Override
    public void changed(Exchange exchange, LocalState state) {
      Reads.local(exchange, consistency, state, (x, view) -> show(x, view, key, raw));
    }

    @Override
    public int changedBytes(KvView view) {
      KeyRecord record = view.get(key);
      return record == null ? 0 : record.value().length();
    }

    @Override
    public void unchanged(Exchange exchange, LocalState state) {
      Reads.local(exchange, consistency, state, (x, view) -> x.sendEmpty(204, view.revision()));
    }

    @Override
    public void compacted(Exchange exchange, LocalState state) {
      throw new ProblemException(Keys.compacted(state.view().withHistoryOf(KeyRange.of(key))));
    }
  }
}
