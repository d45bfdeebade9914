package io.lockstep.bench;

import io.lockstep.style.SourceStyle;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks the sources of this module against the style rules. */
class BenchStyleTest {
  @Test
  void sourcesKeepTheRules() {
    SourceStyle.check(Path.of(""));
  }
}
