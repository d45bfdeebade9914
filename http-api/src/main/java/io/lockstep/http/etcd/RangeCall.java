package io.lockstep.http.etcd;

import static io.lockstep.http.etcd.Conversions.toKeyValue;

import io.lockstep.http.etcd.proto.KeyValue;
import io.lockstep.http.etcd.proto.RangeRequest;
import io.lockstep.http.etcd.proto.RangeResponse;
import io.lockstep.http.request.Consistency;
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

  /** The memory for each key that a sorted or filtered search reads. */
  private static final long LISTED_KEY_BYTES = 16;

  /** The most memory that a search or a response reserves, so that both fit into any limit. */
  private static final long RESERVED_BYTES_MAX = 32 << 20;

  /** The interval between attempts to reserve memory. */
  private static final long RETRY_MILLIS = 20;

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
    this.keys = KvCalls.keysAt(view, query.revision());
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
      if (length > KEYS_READ_ON_LOOP_MAX) {
        call.offLoop(() -> found(() -> first(length), count, length < count), this::respond);
      } else {
        respond(first(length), count, length < count);
      }
      return;
    }
    long read = QueryEvaluator.keysRead(query, keys);
    if (read > KEYS_READ_ON_LOOP_MAX) {
      reserve(read * LISTED_KEY_BYTES, () -> call.offLoop(this::searchLarge, this::respond));
    } else {
      RecordsFound found = list();
      respond(found.records().stream(), found.count(), found.more());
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
    MapCursor<Bytes, KeyRecord> cursor = keys.cursor(query.range().from());
    return LongStream.range(0, length).mapToObj(_ -> Objects.requireNonNull(cursor.nextValue()));
  }

  /** Filters and sorts the keys. The list has the records of the state, with their values. */
  private RecordsFound list() {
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
    return Objects.requireNonNull(
        QueryEvaluator.find(withValues, keys, Integer.MAX_VALUE, Long.MAX_VALUE));
  }

  private Found searchLarge() {
    RecordsFound found = list();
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

  /** Responds with few keys. */
  private void respond(Stream<KeyRecord> records, long count, boolean more) {
    RangeResponse.Builder builder = head(count, more);
    records.forEachOrdered(record -> builder.addKvs(convert(record)));
    RangeResponse response = builder.build();
    reserve(response.getSerializedSize(), () -> send(response));
  }

  private void send(RangeResponse response) {
    MessageParts parts = MessageParts.ofLarge(response);
    if (parts == null) {
      call.respond(revision, response);
    } else {
      send(parts);
    }
  }

  private void respond(Found found) {
    MessageParts parts =
        new MessageParts(
            head(found.count(), found.more()).build(),
            RangeResponse.KVS_FIELD_NUMBER,
            found.records().get().iterator(),
            found.bytes());
    reserve(found.bytes(), () -> send(parts));
  }

  private void send(MessageParts parts) {
    call.respondInParts(revision, query.revision() > 0 ? query.revision() : revision, parts);
  }

  private RangeResponse.Builder head(long count, boolean more) {
    return RangeResponse.newBuilder()
        .setHeader(call.node().header(revision))
        .setCount(count)
        .setMore(more);
  }

  /**
   * Runs {@code then} as soon as memory can be reserved, until the call ends. Refuses the request
   * if that does not happen by its deadline. A small amount needs no reservation.
   */
  private void reserve(long wanted, Runnable then) {
    LargeResponseLimit limit = call.node().largeResponses();
    long bytes = Math.min(wanted, RESERVED_BYTES_MAX);
    if (bytes <= MessageParts.PART_BYTES) {
      then.run();
    } else if (limit.reserve(bytes)) {
      call.onEnd(() -> limit.release(bytes));
      then.run();
    } else if (call.isPastDeadline()) {
      call.refuse(EtcdError.TOO_MANY_REQUESTS);
    } else {
      call.after(RETRY_MILLIS, () -> reserve(wanted, then));
    }
  }
}
