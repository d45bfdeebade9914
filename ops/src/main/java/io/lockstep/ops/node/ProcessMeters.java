package io.lockstep.ops.node;

import io.lockstep.frontend.port.HttpService;
import io.lockstep.frontend.tls.HandshakeCounts;
import io.lockstep.ops.metrics.NodeMetrics;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The metrics of the client port, the log output and the certificate of this process. */
final class ProcessMeters {
  private ProcessMeters() {}

  static void bind(NodeMetrics metrics, HttpService http, @Nullable NodeCertificates certificates) {
    metrics.gauge("lockstep.watchers", "Open watches", http::stats, HttpService.Stats::watches);
    metrics.gauge(
        "lockstep.http.connections",
        "Open client connections",
        http::stats,
        HttpService.Stats::connections);
    HandshakeCounts handshakes = http.handshakes();
    metrics.gauge(
        "lockstep.tls.handshakes.waiting",
        "Handshakes of clients that wait to begin",
        handshakes::waiting,
        LongAdder::sum);
    metrics.counter(
        "lockstep.tls.handshakes",
        "Handshakes begun with clients",
        handshakes::begun,
        LongAdder::sum);
    metrics.counter(
        "lockstep.tls.handshakes.abandoned",
        "Connections that ended while their handshake waited",
        handshakes::abandoned,
        LongAdder::sum);
    metrics.gauge(
        "lockstep.http.unsent.bytes",
        "Bytes of responses that clients have not read yet",
        http::stats,
        HttpService.Stats::unsentBytes);
    metrics.counter(
        "lockstep.log.lines.dropped",
        "Log lines that were dropped because standard output was not read fast enough",
        LogQueue.ofProcess()::dropped,
        Long::doubleValue);
    if (certificates != null) {
      metrics.gauge(
          "lockstep.certificate.expires.seconds",
          "Time until the certificate of this node expires",
          certificates::remaining,
          Duration::toSeconds);
    }
  }
}
