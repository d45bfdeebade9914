package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Comparison;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.client.TransactionResult;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransactionResponseTest {
  @Test
  void replayWithOnlyTheOutcomeReportsNoMoreThanIsKnown() {
    try (ScriptedNode node = new ScriptedNode();
        Client client =
            new Client(Settings.builder().endpoints(List.of(node.endpoint())).build(Map.of()))) {
      node.script = _ -> Reply.ok("{'outcome':'applied','revision':7}");
      Transaction oneBranch = Transaction.when(Comparison.key("a").exists()).then(Step.get("a"));

      TransactionResult result = client.kv().txn(oneBranch);

      assertFalse(Json.parse(node.seen.getFirst().body()).has("else"));
      assertTrue(result.succeeded());
      assertEquals(7, result.revision());
      LockstepException error = assertThrows(LockstepException.class, () -> result.get(0));
      assertEquals("result-not-stored", error.code());
      assertEquals(Outcome.APPLIED, error.outcome());
      TransactionResult twoBranches = client.kv().txn(oneBranch.otherwise(Step.get("b")));
      assertThrows(LockstepException.class, twoBranches::succeeded);
    }
  }
}
