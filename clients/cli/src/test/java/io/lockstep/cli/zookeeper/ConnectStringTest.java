package io.lockstep.cli.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectStringTest {
  @Test
  void serversAndChrootAreRead() {
    ConnectString parsed = ConnectString.parse(" zk1 , [::1]:2281,10.0.0.1:7,/app/ \n");

    assertEquals("[zk1:2181, [::1]:2281, 10.0.0.1:7]", parsed.hosts().toString());
    assertEquals("/app", parsed.resolve("/"));
    assertEquals("/app/zookeeper", parsed.resolve("/zookeeper/"));
    assertEquals("/", ConnectString.parse("zk1/").resolve("/"));
  }

  @Test
  void invalidServersAndPathsAreUsageErrors() {
    for (String text : List.of("", "/a", "zk://a", "a:0", "a:65536", "a b", "u:p@a", "a//b")) {
      CommandException refusal =
          assertThrows(CommandException.class, () -> ConnectString.parse(text), text);
      assertEquals(ExitStatus.USAGE, refusal.status());
    }
    for (String path : List.of("", "a", "/a//b", "/a/..", "/zookeeper", "/zookeeper/quota")) {
      assertThrows(CommandException.class, () -> ConnectString.parse("a").resolve(path), path);
    }
  }
}
