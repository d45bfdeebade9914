package io.lockstep.cli.check;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** The counts, latencies and outages of one endpoint, or of all. Thread-safe. */
final class Statistics {
  final Latencies reads = new Latencies();
  final Latencies writes = new Latencies();
  final Outages readOutages = new Outages();
  final Outages writeOutages = new Outages();

  /** The number of failed calls for each error code. */
  final Map<String, Long> errors = new ConcurrentSkipListMap<>();

  /** The number of failed writes that the cluster may have applied. */
  final AtomicLong unknown = new AtomicLong();

  void answered(Operation<Call, Response> operation) {
    answered(
        operation.call() instanceof Call.Get,
        operation.response() instanceof Response.Written,
        operation.invokedAt(),
        operation.returnedAt());
  }

  void answered(boolean isRead, boolean hasPut, long invokedAt, long returnedAt) {
    long latency = returnedAt - invokedAt;
    if (isRead) {
      reads.add(latency);
      readOutages.succeeded(returnedAt);
    } else {
      writes.add(latency);
      // A cluster whose quota or disk is full still deletes keys and refuses false conditions.
      if (hasPut) {
        writeOutages.succeeded(returnedAt);
      }
    }
  }

  void failed(String code, boolean mayBeApplied) {
    errors.merge(code, 1L, Long::sum);
    unknown.addAndGet(mayBeApplied ? 1 : 0);
  }

  long failures() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}
