package io.lockstep.http;

import io.lockstep.http.fixture.HttpTestNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** The tests of one class share a single node, so each test uses its own names. */
abstract class SharedNodeConsoleTestBase extends ConsoleTestBase {
  private static HttpTestNode shared;

  @BeforeAll
  static void start() {
    shared = HttpTestNode.lone(OPTIONS);
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
    }
  }

  @BeforeEach
  void useSharedNode() {
    use(shared);
  }
}
