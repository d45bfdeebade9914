package io.lockstep.client.internal;

import static io.lockstep.client.ConnectionState.CONNECTED;
import static io.lockstep.client.ConnectionState.DISCONNECTED;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.ConnectionState;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Subscription;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clock moves only when the node refuses a request. */
@Timeout(120)
class ConnectionMonitorTest {
  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client = new Client(node.settings().clock(now::get).build(Map.of()));
  private final BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  @Test
  void idleClientReportsAnOutageAndItsEndToItsOpenListeners() throws Exception {
    BlockingQueue<ConnectionState> removed = new LinkedBlockingQueue<>();
    Subscription first = client.onConnectionChange(removed::add);
    client.onConnectionChange(state -> {
      states.add(state);
      Thread.currentThread().interrupt();
    });
    assertEquals(CONNECTED, states.take());
    first.close();

    node.script =
        _ -> {
          now.addAndGet(SECONDS.toNanos(3));
          return Reply.problem(503, "no-leader", "not_applied");
        };
    assertEquals(DISCONNECTED, states.take());
    node.script = _ -> Reply.ok("{}");
    assertEquals(CONNECTED, states.take());

    assertEquals(List.of(CONNECTED), List.copyOf(removed));
  }

  @Test
  void clientWhoseConnectionsAreAllBusyIsConnected() throws Exception {
    node.script = seen -> seen.line().equals("GET /readyz") ? Reply.ok("{}") : Reply.never();
    for (int i = 0; i < ConnectionSlots.CALLS_MAX; i++) {
      var _ = client.api().callAsync(Request.get("/v1/kv/slow"));
    }
    Waits.until(() -> node.seen.size() == ConnectionSlots.CALLS_MAX);

    client.onConnectionChange(states::add);

    assertEquals(CONNECTED, states.take());
  }

  @Test
  void closedClientRefusesAListener() {
    client.close();

    LockstepException refusal =
        assertThrows(LockstepException.class, () -> client.onConnectionChange(states::add));

    assertEquals("closed", refusal.code());
  }
}
