package io.lockstep.zookeeper.session;

import io.lockstep.zookeeper.wire.OpCode;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;

/** The counts of a node's port, for its metrics and the four-letter words. Thread-safe. */
public final class ProtocolStats {
  final LongAdder connections = new LongAdder();

  final LongAdder watches = new LongAdder();
  final LongAdder outstanding = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder events = new LongAdder();
  final LongAccumulator nanosMin = new LongAccumulator(Math::min, Long.MAX_VALUE);
  final LongAccumulator nanosMax = new LongAccumulator(Math::max, 0);
  private final Map<OpCode, Answered> answered = new EnumMap<>(OpCode.class);
  private volatile ObjLongConsumer<OpCode> listener = (_, _) -> {};

  private record Answered(LongAdder count, LongAdder nanos) {}

  public ProtocolStats() {
    for (OpCode operation : OpCode.values()) {
      answered.put(operation, new Answered(new LongAdder(), new LongAdder()));
    }
  }

  /** The open connections, also those without a session. */
  public long connections() {
    return connections.sum();
  }

  public long watches() {
    return watches.sum();
  }

  /** The requests that wait for their replies. */
  public long outstanding() {
    return outstanding.sum();
  }

  /** The events that watches have sent. */
  public long events() {
    return events.sum();
  }

  /** Gives the time of each later request, in nanoseconds, to a listener that must not block. */
  public void onAnswer(ObjLongConsumer<OpCode> listener) {
    this.listener = listener;
  }

  /** The number of answered requests. */
  public long requests(OpCode operation) {
    return of(operation).count.sum();
  }

  /** The sum of the times from the arrival of these requests to their replies. */
  public long nanos(OpCode operation) {
    return of(operation).nanos.sum();
  }

  void answered(OpCode operation, long nanos) {
    of(operation).count.increment();
    of(operation).nanos.add(nanos);
    nanosMin.accumulate(nanos);
    nanosMax.accumulate(nanos);
    listener.accept(operation, nanos);
  }

  private Answered of(OpCode operation) {
    return Objects.requireNonNull(answered.get(operation));
  }
}
