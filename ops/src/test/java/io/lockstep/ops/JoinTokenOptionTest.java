package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.ops.config.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The option {@code --join-token-file} of {@code lockstep node}. */
class JoinTokenOptionTest {
  @Test
  void tokenInPlaceOfAPathEndsTheStartAndIsNotPrinted(@TempDir Path data) {
    String token = BearerToken.create().text();
    StringWriter err = new StringWriter();
    CommandLine program = Main.program().setErr(new PrintWriter(err, true));
    // With its own address in --join, the node cannot start even if it ignores the option.
    Map<String, String> environment =
        Map.of(
            "LOCKSTEP_DATA", data.toString(),
            "LOCKSTEP_CLIENT", "127.0.0.1:8403",
            "LOCKSTEP_PEER", "127.0.0.1:8503",
            "LOCKSTEP_JOIN", "http://127.0.0.1:8403",
            "LOCKSTEP_JOIN_TOKEN_FILE", token);
    int status = Main.run(program, new String[] {"node", "--id", "n4"}, environment);
    assertEquals(ExitCode.USAGE.status(), status);
    assertTrue(err.toString().contains("takes the path of a file"), err::toString);
    assertFalse(err.toString().contains(token), err::toString);
  }
}
