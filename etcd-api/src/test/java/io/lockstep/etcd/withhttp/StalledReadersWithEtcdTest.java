package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cases of {@code StalledReadersTest} that need etcd's API. */
@Timeout(120)
class StalledReadersWithEtcdTest {
  private static final int PROGRESS_MILLIS = 100;
  private static final int VALUE_BYTES = 512 << 10;

  /** Together the values exceed the system's buffers of a connection. */
  private static final int VALUES = 12;

  private HttpTestNode node;
  private RawHttpClient http;

  private void start(int stalledMillisMax, int idleMillisMax, long unsentBytesMax)
      throws Exception {
    start(stalledMillisMax, idleMillisMax, unsentBytesMax, false);
  }

  private void start(int stalledMillisMax, int idleMillisMax, long unsentBytesMax, boolean tls)
      throws Exception {
    HttpOptions.Times times =
        RecordCopy.of(HttpOptions.Times.DEFAULT)
            .with(HttpOptions.Times::idleMillisMax, idleMillisMax)
            .with(HttpOptions.Times::streamStalledMillisMax, stalledMillisMax)
            .with(HttpOptions.Times::progressMillis, PROGRESS_MILLIS)
            .build();
    HttpOptions plain =
        new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, times, List.of());
    HttpOptions options = tls ? plain.withTls(TlsSource.of(TestCertificates.PROD.node())) : plain;
    // Use the native transport like a real node, because the way the node inspects socket buffers
    // depends on the transport.
    Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
    assertTrue(vertx.isNativeTransportEnabled());
    node = HttpTestNode.lone(options.withUnsent(unsentBytesMax), vertx);
    http = node.client();
    String value = "v".repeat(VALUE_BYTES);
    for (int i = 0; i < VALUES; i++) {
      assertEquals(201, http.put("/v1/kv/big/" + i, value).status());
    }
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void slowDownloadIsComplete() throws Exception {
    start(500, 500, 64 << 20);
    node.clock.stop();
    String request = "{\"key\":\"YmlnLw==\",\"range_end\":\"YmlnMA==\"}";
    try (RawHttpClient.Connection slow = http.connect()) {
      slow.send("POST", "/v3/kv/range", request.getBytes(StandardCharsets.UTF_8));
      assertEquals("chunked", slow.head().header("transfer-encoding"));
      ByteArrayOutputStream body = new ByteArrayOutputStream();
      for (byte[] chunk = slow.chunk(); chunk.length > 0; chunk = slow.chunk()) {
        body.write(chunk);
        // Read so slowly that the node's time limit passes before the operating system reports free
        // buffer space. The node's clock advances only with the bytes that this client has read.
        long millis = body.size() <= 3 << 20 ? 240L * chunk.length / (256 << 10) : 0;
        long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        node.clock.advance(millis);
        Waiting.until("the node had time for its checks", () -> System.nanoTime() - dueNanos > 0);
      }
      assertTrue(body.toString(StandardCharsets.UTF_8).endsWith("}"));
    }
  }
}
