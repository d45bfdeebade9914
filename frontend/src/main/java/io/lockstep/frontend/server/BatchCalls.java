package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges of the calls in one batch, and their memory. The limits on connections and streams
 * see only the batch, so {@link RequestMemory} bounds its calls. If that has no room, the client
 * sends the calls alone, and they pass as small requests. Owned by the loop of the batch.
 */
public final class BatchCalls {
  /** The largest body that a read in a batch returns. */
  public static final int RESULT_BYTES_MAX = 16 << 10;

  /** The heap for an open call, or for a result up to {@link #SMALL_RESULT_BYTES}. */
  private static final int CALL_BYTES = 2 << 10;

  private static final int SMALL_RESULT_BYTES = 1 << 10;

  private final Exchange batch;
  private final Connection connection;
  private final List<Exchange> calls = new ArrayList<>();
  private long reservedBytes;

  BatchCalls(Exchange batch, Connection connection) {
    this.batch = batch;
    this.connection = connection;
  }

  /** Admits the calls and reserves their memory, or throws. Call this when the body has arrived. */
  public void admit(int count, int bodyBytes) {
    // Only the calls count against a quota, and only they can be logged as slow.
    batch.quota().requestEnded();
    batch.record().waitsFor(Long.MAX_VALUE / 2);
    if (Authenticator.isForwarded(batch)) {
      // A proxy's rules for paths and methods would not apply to the calls in the body.
      throw new ProblemException(Problems.notBatchable("the batch has come through a proxy"));
    }
    if (!reserve(2L * bodyBytes + (long) count * CALL_BYTES)) {
      throw new ProblemException(noRoom());
    }
  }

  /** Creates the exchange of a call. It has the client and the time of arrival of the batch. */
  public Exchange begin(RequestChannel channel) {
    Exchange call = new Exchange(channel, connection, batch.loop(), batch.serverContext(), this);
    call.identity().admittedAs(batch.identity());
    calls.add(call);
    return call;
  }

  Exchange batch() {
    return batch;
  }

  /** Reserves the memory for the result of a read. Returns the refusal, or null if it fits. */
  @Nullable Problem reserveResult(int bytes) {
    if (bytes > RESULT_BYTES_MAX) {
      return Problems.notBatchable("the response is over " + RESULT_BYTES_MAX + " bytes");
    }
    return bytes <= SMALL_RESULT_BYTES || reserve(bytes) ? null : noRoom();
  }

  private boolean reserve(long bytes) {
    boolean fits =
        batch.channel().hasRoom(Integer.MAX_VALUE)
            && batch.serverContext().requestMemory().raise(batch, reservedBytes + bytes);
    reservedBytes += fits ? bytes : 0;
    return fits;
  }

  static Problem noRoom() {
    return Problems.notBatchable("this node has no room for the batch at the moment");
  }

  /** Cancels the open calls, because the client has disconnected. */
  void disconnected() {
    calls.forEach(call -> batch.loop().attempt("canceling a request", call::disconnected));
  }
}
