package io.lockstep.system;

import io.lockstep.style.SourceStyle;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Checks this module's sources against the style rules. */
@Execution(ExecutionMode.CONCURRENT)
class SystemTestsStyleTest {
  @Test
  void sourcesKeepTheRules() {
    SourceStyle.check(Path.of(""));
  }
}
