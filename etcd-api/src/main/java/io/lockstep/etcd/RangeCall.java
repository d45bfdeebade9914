package io.lockstep.etcd;

import static io.lockstep.etcd.Conversions.toKeyValue;

import io.lockstep.etcd.proto.KeyValue;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.RangeResponse;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.QueryEvaluator;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A range request outside of a transaction. The response may have any size: its keys are read from
 * the state and encoded while the client takes them. Runs only on the call's event loop, except for
 * the search of a large range.
 */
final class RangeCall {
  /** The most keys that a search reads on the event loop. Larger ones use a worker thread. */
  private static final long KEYS_READ_ON_LOOP_MAX = 2_000;

  /** The largest range that is sorted by value on the event loop. */
  private static final long BYTES_SORTED_ON_LOOP_MAX = 1 << 20;

  /** The memory for each key that a sorted or filtered search reads. */
  private static final long LISTED_KEY_BYTES = 16;

  private final EtcdCall call;
  private final KeyQuery query;
  private final long revision;
  private final KeySpace keys;

  /**
   * The result of a search.
   *
   * @param records creates a stream of the keys that were found
   * @param bytes the size of these keys in the response
   */
  private record Found(Supplier<Stream<KeyValue>> records, long count, boolean more, long bytes) {}

  private RangeCall(EtcdCall call, KeyQuery query, KvView view) {
    this.call = call;
    this.query = query;
    this.revision = view.revision();
    this.keys = KvCalls.keysAt(view, query.range(), query.revision());
  }

  static void serve(EtcdCall call, RangeRequest request) {
    KeyQuery query = EtcdRange.query(request);
    Consistency consistency =
        request.getSerializable() ? new Consistency.Stale() : new Consistency.Linearizable();
    Need need = new Need.OnRange(ObjectKind.KEY, Verb.READ, query.range());
    call.read(consistency, need, view -> new RangeCall(call, query, view).search());
  }

  private void search() {
    if (isInKeyOrder()) {
      long count = keys.count(query.range());
      long length = query.limit() > 0 ? Math.min(query.limit(), count) : count;
      search(length, () -> found(() -> first(length), count, length < count));
    } else {
      long read = QueryEvaluator.keysRead(query, keys);
      call.reserveList(read * LISTED_KEY_BYTES, () -> search(read, this::filterAndSort));
    }
  }

  private void search(long keysRead, Supplier<Found> search) {
    boolean comparesLargeValues =
        query.target() == KeyQuery.Target.VALUE
            && keys.weightBytes(query.range()) > BYTES_SORTED_ON_LOOP_MAX;
    if (keysRead <= KEYS_READ_ON_LOOP_MAX && !comparesLargeValues) {
      respond(search.get());
    } else {
      call.offLoop(search::get, this::respond);
    }
  }

  /** Whether the response has the first keys of the range, in the order of the state. */
  private boolean isInKeyOrder() {
    return !query.countOnly()
        && query.target() == KeyQuery.Target.KEY
        && query.order() != KeyQuery.Order.DESCENDING
        && query.bounds().equals(KeyQuery.Bounds.NONE);
  }

  private Stream<KeyRecord> first(long length) {
    MapCursor<Bytes, KeyRecord> cursor = keys.startingAt(query.range().from()).cursor();
    return LongStream.range(0, length).mapToObj(_ -> Objects.requireNonNull(cursor.nextValue()));
  }

  /** Lists the records of the state, with their values, so that it copies none of them. */
  private Found filterAndSort() {
    KeyQuery withValues =
        new KeyQuery(
            query.range(),
            query.revision(),
            query.limit(),
            query.order(),
            query.target(),
            query.bounds(),
            /* keysOnly= */ false,
            query.countOnly());
    RecordsFound found =
        Objects.requireNonNull(
            QueryEvaluator.find(withValues, keys, Integer.MAX_VALUE, Long.MAX_VALUE));
    return found(found.records()::stream, found.count(), found.more());
  }

  private Found found(Supplier<Stream<KeyRecord>> records, long count, boolean more) {
    Supplier<Stream<KeyValue>> converted = () -> records.get().map(this::convert);
    long bytes =
        converted
            .get()
            .mapToLong(kv -> MessageParts.sizeOf(RangeResponse.KVS_FIELD_NUMBER, kv))
            .sum();
    return new Found(converted, count, more, bytes);
  }

  private KeyValue convert(KeyRecord record) {
    return toKeyValue(record, query.keysOnly() ? Bytes.EMPTY : record.value());
  }

  private void respond(Found found) {
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(call.node().header(revision))
            .setCount(found.count())
            .setMore(found.more());
    if (found.bytes() <= MessageParts.PART_BYTES) {
      found.records().get().forEachOrdered(response::addKvs);
      call.respond(revision, response.build());
      return;
    }
    MessageParts parts =
        new MessageParts(
            response.build(),
            RangeResponse.KVS_FIELD_NUMBER,
            found.records().get().iterator(),
            found.bytes());
    long stateRevision = query.revision() > 0 ? query.revision() : revision;
    call.reserveResponse(found.bytes(), () -> call.respondInParts(revision, stateRevision, parts));
  }
}
