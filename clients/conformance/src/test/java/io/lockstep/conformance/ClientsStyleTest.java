package io.lockstep.conformance;

import io.lockstep.style.SourceStyle;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the style of the modules that do not depend on the test classes of the server. */
class ClientsStyleTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "java",
        "cli",
        "junit",
        "conformance",
        "ha",
        "flink",
        "spark",
        "shedlock",
        "spring-integration",
        "spring-boot",
        "../examples/spring-boot",
        "../parsers",
        "../server-jar",
        "../test-support"
      })
  void sourcesKeepTheRules(String module) {
    SourceStyle.check(Path.of("..", module));
  }
}
