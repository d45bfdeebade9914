package io.lockstep.http.tls;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the TLS handshakes of a node's clients. Thread-safe.
 *
 * @param waiting have not begun yet
 * @param abandoned ended while they waited, because the client gave up or waited for too long
 */
public record HandshakeCounts(LongAdder waiting, LongAdder begun, LongAdder abandoned) {
  public HandshakeCounts() {
    this(new LongAdder(), new LongAdder(), new LongAdder());
  }
}
