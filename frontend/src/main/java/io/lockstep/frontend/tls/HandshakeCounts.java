package io.lockstep.frontend.tls;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the TLS handshakes of a node's clients. Thread-safe.
 *
 * @param waiting the handshakes that have not begun yet
 * @param abandoned the handshakes whose client gave up or timed out before they began
 */
public record HandshakeCounts(LongAdder waiting, LongAdder begun, LongAdder abandoned) {
  public HandshakeCounts() {
    this(new LongAdder(), new LongAdder(), new LongAdder());
  }
}
