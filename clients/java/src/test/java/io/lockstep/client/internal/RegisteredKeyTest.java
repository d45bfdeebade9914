package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Registration;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RegisteredKeyTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void valueThatANodeRefusesIsRolledBack() {
    Reply refusal = Reply.problem(413, "value-too-large", "not_applied");

    assertEquals(List.of("old", "new", "old"), valuesSentIfTheUpdateGets(refusal));
  }

  @Test
  void valueThatAProxyRefusesIsWrittenAgain() {
    Reply refusal = Reply.foreign(413, "too large");

    assertEquals(List.of("old", "new", "new"), valuesSentIfTheUpdateGets(refusal));
  }

  /** The refusal uses up the timeout of the update. */
  private static List<String> valuesSentIfTheUpdateGets(Reply refusal) {
    List<String> values = new CopyOnWriteArrayList<>();
    AtomicLong now = new AtomicLong();
    try (ScriptedNode node = new ScriptedNode();
        Client client =
            new Client(node.settings().timeout(TIMEOUT).clock(now::get).build(Map.of()))) {
      node.script =
          request -> {
            if (!request.line().startsWith("PUT")) {
              return Reply.granted("l");
            }
            values.add(request.body());
            if (values.size() != 2) {
              return Reply.ok("{'revision':7,'mod_revision':7}");
            }
            now.addAndGet(TIMEOUT.toNanos());
            return refusal;
          };
      try (Registration registration = client.register("k", "old", Duration.ofMinutes(2))) {
        assertEquals(
            413, assertThrows(LockstepException.class, () -> registration.update("new")).status());
        Waits.until(registration::isRegistered);
      }
    }
    return values;
  }
}
