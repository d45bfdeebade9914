package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/**
 * Compares the frames of two servers. Session ids, zxids and times differ between them, so it
 * compares their meaning: which session owns a node, and which of two changes came first.
 */
final class FrameComparison {
  private final long startMillis = System.currentTimeMillis();
  private final Map<Long, Long> sessions = new HashMap<>(Map.of(0L, 0L));

  /** From the reference's zxid to that of the tested server. Both use -1 and 0 for "none". */
  private final NavigableMap<Long, Long> zxids = new TreeMap<>(Map.of(-1L, -1L, 0L, 0L));

  private final NavigableMap<Long, Long> referenceTimes = new TreeMap<>(Map.of(0L, 0L));
  private final NavigableMap<Long, Long> testedTimes = new TreeMap<>(Map.of(0L, 0L));

  void sameSession(long reference, long tested) {
    assertFalse(sessions.containsValue(tested), "a session id is used twice");
    sessions.put(reference, tested);
  }

  void assertSame(List<Frame> reference, List<Frame> tested) {
    assertEquals(describe(reference), describe(tested));
    for (int i = 0; i < reference.size(); i++) {
      Frame expected = reference.get(i);
      Frame actual = tested.get(i);
      if (expected.isEvent() || isChange(expected)) {
        sameZxid(expected.zxid(), actual.zxid());
      }
      List<Stat> expectedStats = stats(expected);
      List<Stat> actualStats = stats(actual);
      for (int j = 0; j < expectedStats.size(); j++) {
        sameStat(expectedStats.get(j), actualStats.get(j), actual.zxid());
      }
    }
  }

  /** Whether the zxid of the reply is that of its own change. */
  private static boolean isChange(Frame reply) {
    return reply.outcome() == Code.OK
        && (isWrite(reply.type())
            || reply.all(MultiHeader.class).stream().anyMatch(step -> isWrite(step.getType())));
  }

  private static boolean isWrite(int type) {
    return Request.nameOf(type).matches("create.*|delete|setData|setACL");
  }

  private void sameStat(Stat reference, Stat tested, long zxidOfReply) {
    assertEquals(sessions.get(reference.getEphemeralOwner()), tested.getEphemeralOwner(), "owner");
    sameZxid(reference.getCzxid(), tested.getCzxid());
    sameZxid(reference.getMzxid(), tested.getMzxid());
    sameZxid(reference.getPzxid(), tested.getPzxid());
    assertTrue(Math.max(tested.getMzxid(), tested.getPzxid()) <= zxidOfReply, "zxid of the reply");
    addTimes(referenceTimes, reference);
    addTimes(testedTimes, tested);
  }

  private void sameZxid(long reference, long tested) {
    putInOrder(zxids, reference, tested, 1, "zxid");
  }

  private void addTimes(NavigableMap<Long, Long> times, Stat stat) {
    putInOrder(times, stat.getCzxid(), stat.getCtime(), 0, "ctime of zxid");
    putInOrder(times, stat.getMzxid(), stat.getMtime(), 0, "mtime of zxid");
    long slack = Duration.ofMinutes(1).toMillis();
    assertTrue(
        stat.getMzxid() == 0
            || (stat.getMtime() > startMillis - slack
                && stat.getMtime() < System.currentTimeMillis() + slack),
        "mtime is not the time of the clock");
  }

  /** Fails unless a key keeps its value, and a higher key has a value higher by {@code step}. */
  private static void putInOrder(
      NavigableMap<Long, Long> map, long key, long value, int step, String name) {
    assertEquals(map.computeIfAbsent(key, _ -> value), value, name + " " + key);
    Map.Entry<Long, Long> lower = map.lowerEntry(key);
    Map.Entry<Long, Long> higher = map.higherEntry(key);
    assertTrue(
        (lower == null || lower.getValue() + step <= value)
            && (higher == null || value + step <= higher.getValue()),
        () -> name + " " + key + "=" + value + " is not between " + lower + " and " + higher);
  }

  private static List<Stat> stats(Frame frame) {
    return frame.records().stream().map(FrameComparison::statOf).filter(Objects::nonNull).toList();
  }

  private static @Nullable Stat statOf(Record record) {
    return switch (record) {
      case Stat stat -> stat;
      case Create2Response reply -> reply.getStat();
      case GetDataResponse reply -> reply.getStat();
      case GetACLResponse reply -> reply.getStat();
      case GetChildren2Response reply -> reply.getStat();
      default -> null;
    };
  }

  /** The parts of the frames that must be equal, with one line for each frame. */
  static String describe(List<Frame> frames) {
    StringBuilder text = new StringBuilder("\n");
    for (Frame frame : frames) {
      text.append(Request.nameOf(frame.type())).append(' ').append(frame.error());
      for (Record record : frame.records()) {
        Stat stat = statOf(record);
        text.append(' ').append(withoutStat(record)).append(stat == null ? "" : counters(stat));
      }
      text.append('\n');
    }
    return text.toString();
  }

  /** ZooKeeper lists names and identities in the order of their hashes. */
  private static String withoutStat(Record record) {
    return switch (record) {
      case Stat _ -> "";
      case Create2Response reply -> reply.getPath();
      case GetDataResponse reply -> Arrays.toString(reply.getData());
      case GetACLResponse reply -> describeAcl(reply.getAcl());
      case GetChildrenResponse reply -> sorted(reply.getChildren());
      case GetChildren2Response reply -> sorted(reply.getChildren());
      case GetEphemeralsResponse reply -> sorted(reply.getEphemerals());
      case WhoAmIResponse reply -> sorted(reply.getClientInfo());
      case WatcherEvent event ->
          EventType.fromInt(event.getType()) + " " + event.getState() + " " + event.getPath();
      default -> record.toString().strip();
    };
  }

  /** The entries that replace the scheme {@code auth} have the order of the identities. */
  private static String describeAcl(List<ACL> acl) {
    return acl.stream().map(entry -> entry.getPerms() + entry.getId().getScheme()).toList()
        + sorted(acl);
  }

  private static String sorted(List<?> values) {
    return values.stream().map(value -> value.toString().strip()).sorted().toList().toString();
  }

  private static String counters(Stat stat) {
    return "(version %d, cversion %d, aversion %d, %d bytes, %d children)"
        .formatted(
            stat.getVersion(),
            stat.getCversion(),
            stat.getAversion(),
            stat.getDataLength(),
            stat.getNumChildren());
  }
}
