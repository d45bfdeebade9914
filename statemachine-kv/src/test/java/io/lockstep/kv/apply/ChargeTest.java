package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.random.CommandExamples;
import org.junit.jupiter.api.Test;

/** The charge of each command fits its row in {@link CommandTraits}. */
class ChargeTest {
  @Test
  void noCommandThatGrowsTheStateIsFree() {
    for (Command command : CommandExamples.ALL) {
      assertFalse(
          CommandTraits.of(command).grows() && Charge.of(command) instanceof Charge.Free,
          command::toString);
    }
  }
}
