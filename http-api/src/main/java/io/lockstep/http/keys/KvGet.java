package io.lockstep.http.keys;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.BatchCalls;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.http.resource.PollQuery;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/kv/{key}}: reads one key. {@link KvRange} and {@link KvPoll} do other reads. */
public final class KvGet {
  private static final String LIST_HINT =
      "add ?prefix to read all keys with this prefix, or ?keys for their names";

  private final Reads reads;
  private final KvRange range;
  private final KvPoll poll;

  public KvGet(Reads reads, WatchHub hub) {
    this.reads = reads;
    this.poll = new KvPoll(reads, hub);
    this.range = new KvRange(reads);
  }

  public void serve(Exchange exchange) {
    Bytes key = Keys.of(exchange);
    exchange.refuseBody();
    Query query = exchange.query();
    if (KvRange.isRequested(query)) {
      exchange.refuseInBatch("a read of several keys");
      range.serve(exchange, key);
      return;
    }
    requireKey(key, LIST_HINT);
    boolean raw = query.flag("raw");
    if (!raw) {
      AcceptHeader.json(exchange);
    }
    if (PollQuery.isRequested(query)) {
      exchange.refuseInBatch("a poll");
      poll.serve(exchange, key, raw);
      return;
    }
    PastRevision past = PastRevision.of(exchange);
    Consistency consistency = Consistency.of(query);
    query.finish();
    consistency.requireReaches(past.revision());
    reads.read(
        exchange,
        consistency,
        past.revision(),
        Need.onKey(Verb.READ, key),
        (x, view) -> read(x, view, key, raw, past.in(view, KeyRange.of(key))));
  }

  /** Throws if a key is too short or too long. {@code hint} is for an empty key. */
  static void requireKey(Bytes key, String hint) {
    if (key.isEmpty()) {
      throw new ProblemException(
          Problem.of(ProblemCode.KEY_LENGTH, "the key is missing: " + hint)
              .with("field", "key")
              .with("limit", Limits.KEY_BYTES_MAX));
    }
    Keys.require(key);
  }

  private static void read(Exchange exchange, KvView view, Bytes key, boolean raw, long revision) {
    KeyRecord record = revision == view.revision() ? view.get(key) : view.get(key, revision);
    String ifMatch = exchange.list(HttpHeaders.IF_MATCH);
    if (ifMatch != null) {
      requireMatch(ifMatch, record);
    }
    if (record == null) {
      exchange.problem(absent(key, revision));
      return;
    }
    long modRevision = record.meta().modRevision();
    exchange.with(HttpHeaders.ETAG, Keys.etag(modRevision));
    String ifNoneMatch = exchange.list(HttpHeaders.IF_NONE_MATCH);
    if (ifNoneMatch != null && Conditions.matchesIfNoneMatch(ifNoneMatch, modRevision)) {
      exchange.sendEmpty(304, view.revision());
    } else {
      show(exchange, view, record, raw);
    }
  }

  /** The error for a key that does not exist at {@code revision}. */
  static Problem absent(Bytes key, long revision) {
    boolean folder = key.at(key.length() - 1) == '/';
    return Problem.of(
            ProblemCode.KEY_NOT_FOUND, "the key does not exist" + (folder ? ": " + LIST_HINT : ""))
        .with("at_revision", revision);
  }

  /** Responds with a key. The caller has set its entity tag. */
  static void show(Exchange exchange, KvView view, KeyRecord record, boolean raw) {
    if (record.value().length() > BatchCalls.RESULT_BYTES_MAX) {
      exchange.refuseInBatch("a large value"); // Saves the work of writing it.
    }
    if (raw) {
      sendRaw(exchange, view, record);
    } else {
      JsonWriter json = exchange.json();
      Keys.write(json, record);
      exchange.answer(200, view.revision(), json);
    }
  }

  /** Refuses a revision that is compacted or does not exist yet. */
  static void requireReadable(KvView view, long revision) {
    if (revision <= view.compactedRevision()) {
      throw new ProblemException(Keys.compacted(view));
    }
    if (revision > view.revision()) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.NOT_ALLOWED,
                  "revision "
                      + revision
                      + " does not exist yet; the current one is "
                      + view.revision())
              .with("parameter", "at_revision"));
    }
  }

  private static void requireMatch(String ifMatch, @Nullable KeyRecord record) {
    boolean matches =
        Conditions.matchesIfMatch(ifMatch, record == null ? -1 : record.meta().modRevision())
            && record != null;
    if (!matches) {
      Problem problem =
          Problem.of(ProblemCode.REVISION_MISMATCH, ProblemCode.REVISION_MISMATCH.meaning());
      throw new ProblemException(
          record == null
              ? problem
              : problem.with(
                  new Problem.Member.Json(
                      "current",
                      new JsonWriter(64)
                          .begin()
                          .field("mod_revision", record.meta().modRevision())
                          .end())));
    }
  }

  private static void sendRaw(Exchange exchange, KvView view, KeyRecord record) {
    exchange
        .with(HeaderNames.NOSNIFF_NAME, HeaderNames.NOSNIFF)
        .with(HeaderNames.CONTENT_POLICY, HeaderNames.SANDBOX)
        .send(200, view.revision(), record.contentType(), Buffer.buffer(record.value().toArray()));
  }
}
