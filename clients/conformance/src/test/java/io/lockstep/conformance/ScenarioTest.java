package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScenarioTest {
  @Test
  void jumpBeforeARenewalPassesTheLatestTimeThatALoadedNodeNames() throws IOException {
    int checked = 0;
    for (Scenario scenario : Scenario.readAll(Path.of("scenarios"), "")) {
      List<ObjectNode> steps = scenario.content().steps;
      if (steps.toString().contains("set_renew_after")) {
        continue;
      }
      long ttl = steps.stream().mapToLong(step -> step.path("ttl_ms").asLong()).max().orElse(0);
      for (int i = 1; i < steps.size(); i++) {
        ObjectNode jump = steps.get(i - 1);
        String next = steps.get(i).toString();
        if (jump.path("do").asText().equals("jump_clock")
            && next.matches(".*await_.*(renew|lost).*")) {
          assertTrue(jump.path("ms").asLong() >= ttl * 3 / 5, scenario.name() + ": " + jump);
          checked++;
        }
      }
    }
    assertTrue(checked > 0);
  }
}
