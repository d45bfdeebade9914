package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import org.junit.jupiter.api.Test;

class JoinUserAgentTest {
  @Test
  void userAgentOfAJoiningProgramContainsItsNewestLevel() {
    assertEquals(Level.NEWEST, JoinUserAgent.levelMax(JoinUserAgent.USER_AGENT));
    assertEquals(7, JoinUserAgent.levelMax("lockstep-node/7"));
    for (String otherClient :
        new String[] {null, "", "curl/8.5.0", "Java-http-client/25.0.1", "lockstep-node/x"}) {
      assertEquals(Integer.MAX_VALUE, JoinUserAgent.levelMax(otherClient));
    }
  }
}
