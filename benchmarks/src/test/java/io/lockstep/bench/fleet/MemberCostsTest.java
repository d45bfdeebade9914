package io.lockstep.bench.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberCostsTest {
  @Test
  void sentBytesCountOnlyTheSocketsOfTheProcess() {
    List<String> sockets =
        List.of(
            "State Recv-Q Send-Q Local Address:Port Peer Address:Port Process",
            "ESTAB 0 0 a:1 b:2 users:((\"java\",pid=41,fd=7)) cubic bytes_sent:300 bytes_acked:9",
            "ESTAB 0 0 a:1 b:3 users:((\"java\",pid=41,fd=8)) cubic bytes_received:77",
            "ESTAB 0 0 a:1 b:4 users:((\"java\",pid=41,fd=9)) cubic bytes_sent:20 segs_out:1",
            "ESTAB 0 0 b:2 a:1 users:((\"fleet\",pid=410,fd=7)) cubic bytes_sent:5000");

    assertEquals(320, MemberCosts.sentBytes(sockets, 41));
  }
}
