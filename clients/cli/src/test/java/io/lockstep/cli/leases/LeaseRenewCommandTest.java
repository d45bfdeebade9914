package io.lockstep.cli.leases;

import static io.lockstep.cli.CannedNode.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.cli.Main;
import io.lockstep.cli.common.Invocation;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class LeaseRenewCommandTest {
  private static final String RENEWED = "{'ttl_ms':3000,'expires_in_ms':3000,'renew_after_ms':1}";

  /** The outage lasts until the command reports that a renewal has used up its time. */
  @ParameterizedTest
  @CsvSource({"410,lease-expired,76", "404,lease-not-found,76", "403,forbidden,77"})
  void keepAliveRenewsAfterAnOutageUntilARefusal(int status, String code, int exitStatus) {
    try (CannedNode node = new CannedNode()) {
      node.replies.add(RENEWED);
      ByteArrayOutputStream err =
          new ByteArrayOutputStream() {
            private boolean isOutageOver;

            @Override
            public void flush() {
              if (size() > 0 && !isOutageOver) {
                isOutageOver = true;
                node.replies.addAll(List.of(RENEWED, RENEWED));
                node.defaultReply = problem(status, code);
              }
            }
          };
      Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", node.endpoint());
      InputStream in = InputStream.nullInputStream();
      Invocation invocation =
          new Invocation(environment, in, OutputStream.nullOutputStream(), err, false, false);

      int actual = Main.run(invocation, "lease", "renew", "0000000000000001ffff", "--keep-alive");

      String said = err.toString(UTF_8);
      assertEquals(exitStatus, actual, said);
      assertTrue(said.contains("the command keeps trying"), said);
      assertEquals(List.of(), List.copyOf(node.replies));
    }
  }
}
