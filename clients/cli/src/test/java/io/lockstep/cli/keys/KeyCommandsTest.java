package io.lockstep.cli.keys;

import static io.lockstep.cli.CannedNode.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.client.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCommandsTest {
  private static final String ONLY_OUTCOME = "{'outcome':'applied','revision':9}";
  private static final String CONDITION = "'if':[{'key':'a','version':1}]";
  private static final String STEPS = "[{'add':'n','delta':1},{'get':'large'}]";

  private final CannedNode node = new CannedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  private String txn(int status, String options, String transaction, String response) {
    node.input = CannedNode.parse(transaction).toBytes();
    return node.run(status, "txn -" + options, response);
  }

  @Test
  void dashAsAValueReadsTheStandardInput() {
    node.input = "two\nlines\n".getBytes(UTF_8);

    node.run(0, "kv put a -", "{'revision':9}");
    assertEquals("two\nlines\n", node.bodies.getFirst());

    node.run(0, "tree set /a -", "{'revision':9}");
    assertEquals("dHdvCmxpbmVzCg==", Json.parse(node.bodies.getLast()).text("data_base64"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'else':" + STEPS, CONDITION, CONDITION + ",'else':[]"})
  void transactionWithOnePossibleBranchSucceedsWithoutItsResults(String rest) {
    String transaction = "{'then':" + STEPS + "," + rest + "}";

    String said = txn(0, "", transaction, ONLY_OUTCOME);
    assertTrue(said.startsWith("Ran \"then\" at revision 9."), said);
    assertTrue(said.contains("the transaction was applied"), said);

    txn(0, " -o json", transaction, ONLY_OUTCOME);
    assertEquals("then", Json.parse(node.output).text("branch"));
  }

  @Test
  void transactionWithAnUnknownBranchSaysThatItWasApplied() {
    String transaction = "{" + CONDITION + ",'then':" + STEPS + ",'else':" + STEPS + "}";

    String said = txn(74, "", transaction, ONLY_OUTCOME);

    assertTrue(said.contains("the transaction was applied at revision 9"), said);
  }

  @Test
  void refusalShowsTheConditionOrStepThatFailed() {
    String transaction = "{" + CONDITION + ",'then':" + STEPS + "}";
    String falseCondition = problem(409, "conditions-false").replace("}", ",'condition':0}");
    String failedStep =
        problem(409, "not-a-number").replace("}", ",'branch':'then','operation':0}");

    String said = txn(1, "", transaction, falseCondition) + txn(1, "", transaction, failedStep);

    assertTrue(said.contains("if[0] {\"key\":\"a\",\"version\":1}: "), said);
    assertTrue(said.contains("then[0] {\"add\":\"n\",\"delta\":1}: "), said);
  }

  @Test
  void refusalHidesTheValue() {
    String transaction = "{'if':[{'key':'a','value':'secret'}],'then':" + STEPS + "}";
    String falseCondition = problem(409, "conditions-false").replace("}", ",'condition':0}");

    String said = txn(1, "", transaction, falseCondition);

    assertTrue(said.contains("if[0] {\"key\":\"a\",\"value\":\"...\"}: "), said);
  }
}
