package io.lockstep.frontend;

import io.lockstep.style.SourceStyle;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks this module's sources against the style rules. */
class FrontendStyleTest {
  @Test
  void sourcesKeepTheRules() {
    SourceStyle.check(Path.of(""));
  }
}
