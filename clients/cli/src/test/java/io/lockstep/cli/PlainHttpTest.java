package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command sends a secret to another host without TLS only if the user has written http://. */
@Timeout(120)
class PlainHttpTest {
  /** This is 127.0.0.1, in a spelling that the client takes for another host. */
  private static final String OTHER_HOST = "[::ffff:127.0.0.1]";

  @TempDir Path folder;

  private final CannedNode node = new CannedNode();
  private final CannedNode member = new CannedNode();
  private Path secret;

  @BeforeEach
  void writeSecret() throws IOException {
    secret = Files.writeString(folder.resolve("secret"), "s3cret");
  }

  @AfterEach
  void close() {
    node.close();
    member.close();
  }

  private static String asOtherHost(CannedNode server) {
    return server.endpoint().replace("127.0.0.1", OTHER_HOST);
  }

  private String debug(String memberUrl, String options) {
    String status =
        "{'node':'%s','members':[{'id':'n1'},{'id':'n2','client':'" + memberUrl + "'}]}";
    member.replies.addAll(List.of(status.formatted("n2"), "{}", "{}", "{}"));
    String command = "debug --timeout=1m " + folder.resolve("debug.zip") + options;
    return node.run(0, command, status.formatted("n1"), "{}", "{}", "{}");
  }

  @Test
  void debugKeepsTheTokenOfALoopbackEndpointFromAPlainMemberOnAnotherHost() {
    String said = debug(asOtherHost(member), " --auth-token-file=" + secret);

    assertEquals(List.of(), member.requests);
    assertTrue(said.contains("add it to --endpoints"), said);
  }

  @Test
  void debugAsksAPlainMemberIfTheUserHasWrittenHttpForAnotherHost() {
    String options = " --auth-token-file=" + secret + " --endpoints=" + asOtherHost(node);

    assertTrue(debug(asOtherHost(member), options).contains("2 members"));
  }

  @Test
  void debugAsksAPlainMemberAtLoopback() {
    assertTrue(debug(member.endpoint(), " --auth-token-file=" + secret).contains("2 members"));
  }

  @Test
  void debugAsksAPlainMemberWithoutAToken() {
    assertTrue(debug(asOtherHost(member), "").contains("2 members"));
  }
}
