package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Messages between services keep their encoding, because a cluster may have members of several
 * versions. Each line of the file has a kind of message and its bytes, written by the first
 * release.
 */
class ReleasedMessagesTest {
  @Test
  void messagesHaveTheBytesOfTheFirstRelease() throws IOException {
    for (String line : lines()) {
      String hex = line.substring(line.indexOf(' ') + 1);
      ServiceMessage message = ServiceCodec.decode(Bytes.wrap(HexFormat.of().parseHex(hex)));
      assertEquals(hex, HexFormat.of().formatHex(ServiceCodec.encode(message).toArray()), line);
    }
  }

  /**
   * If this test fails for a new message, note that members of the first release drop the message
   * without an answer. Make sure that the sender needs no answer, and add the message here.
   */
  @Test
  void onlyTheseMessagesAreUnknownToTheFirstRelease() throws IOException {
    Set<String> kinds = new TreeSet<>();
    add(ServiceMessage.class, "", kinds);
    add(MembershipChange.class, "RequestChange.", kinds);
    add(ChangeOutcome.class, "ChangeAnswered.", kinds);
    add(ChangeRefusal.class, "ChangeAnswered.", kinds);
    kinds.removeAll(Set.of("RequestChange", "ChangeAnswered", "ChangeAnswered.Refused"));
    for (String line : lines()) {
      kinds.remove(line.substring(0, line.indexOf(' ')));
    }
    assertEquals(
        Set.of("RequestChange.Move", "Report", "ClockQuery", "ClockAnswer", "Quiet"), kinds);
  }

  private static void add(Class<?> type, String prefix, Set<String> kinds) {
    for (Class<?> subtype : type.getPermittedSubclasses()) {
      kinds.add(prefix + subtype.getSimpleName());
    }
  }

  private static List<String> lines() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            ReleasedMessagesTest.class.getResourceAsStream("/released/service-messages.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
  }
}
