package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** The client's own write has the revision 7 and the lease l. */
  @ParameterizedTest
  @CsvSource({"7,l,1", "5,l,2", "5,earlier,2", "9,l,2", "9,other,1"})
  void keyIsWrittenAgainIfItIsOlderOrHasChangedOnItsLease(long revision, String lease, int puts) {
    String found =
        "{'key':'k','value':'','version':1,'create_revision':1,'mod_revision':%s,'lease':'%s'}"
            .formatted(revision, lease);
    try (ScriptedNode node = new ScriptedNode();
        Client client = new Client(node.settings().build(Map.of()))) {
      node.script =
          request ->
              switch (request.line().split(" ", 2)[0]) {
                case "GET" -> Reply.ok(found);
                case "PUT" -> Reply.ok("{'revision':7,'mod_revision':7}");
                default -> Reply.granted("l");
              };
      RegisteredKey registration = (RegisteredKey) client.register("k", "v", Duration.ofMinutes(2));

      registration.checkKey();

      assertEquals(puts, node.lines().stream().filter(line -> line.startsWith("PUT")).count());
      assertTrue(registration.isRegistered());
      assertEquals(lease.equals("other"), registration.isTaken());
    }
  }

  @Test
  void userWhoMayNotReadTheKeyFailsBeforeAnyWrite() {
    try (ScriptedNode node = new ScriptedNode();
        Client client = new Client(node.settings().build(Map.of()))) {
      node.script = request -> Reply.problem(403, "forbidden", "not_applied");

      assertThrows(LockstepException.class, () -> client.register("k", "v", TIMEOUT));

      assertEquals(
          List.of("GET"), node.lines().stream().map(line -> line.split(" ", 2)[0]).toList());
    }
  }

  @Test
  void closingOfTheClientDeletesTheLeaseOfARegistration() {
    try (ScriptedNode node = new ScriptedNode()) {
      node.script =
          request ->
              request.line().startsWith("PUT")
                  ? Reply.ok("{'revision':7}")
                  : withoutKey(request.line());
      try (Client client = new Client(node.settings().build(Map.of()))) {
        assertTrue(client.register("k", "v", Duration.ofMinutes(2)).isRegistered());
      }

      node.awaitRequest("DELETE /v1/leases/l");
    }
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
              return withoutKey(request.line());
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

  private static Reply withoutKey(String line) {
    return line.startsWith("GET")
        ? Reply.problem(404, "key-not-found", "not_applied")
        : Reply.granted("l");
  }
}
