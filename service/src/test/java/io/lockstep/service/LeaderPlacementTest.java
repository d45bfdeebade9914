package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lockstep.raft.NodeId;
import io.lockstep.service.MemberReports.Known;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LeaderPlacementTest {
  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId HOME = new NodeId("n2");
  private static final NodeId OTHER = new NodeId("n3");
  private static final String NEVER = "never";

  private final Map<NodeId, Known> reports =
      new TreeMap<>(Map.of(SELF, ready("far"), HOME, ready("home"), OTHER, ready("far")));
  private final LeaderPlacement placement = new LeaderPlacement(SELF, reports::get);
  private List<NodeId> voters = List.of(SELF, HOME, OTHER);
  private String zone = "home";
  private long now;

  private static Known ready(String zone) {
    return report(zone, 0, 100, false);
  }

  private static Known report(String zone, long age, long staleness, boolean diskShort) {
    return report(zone, age, staleness, diskShort, SnapshotStrain.NONE);
  }

  private static Known report(
      String zone, long age, long staleness, boolean diskShort, SnapshotStrain strain) {
    return new Known(
        new MemberReport(
            /* levelMax= */ 3,
            /* firstIndex= */ 1,
            /* lastIndex= */ 1,
            /* appliedIndex= */ 1,
            /* version= */ "",
            /* diskFreeBytes= */ -1,
            diskShort,
            staleness,
            /* certificateExpiresSeconds= */ -1,
            List.of(),
            /* certificate= */ null,
            zone,
            /* commit= */ "",
            List.of(),
            Bottlenecks.NONE,
            ClientPorts.NONE,
            /* clients= */ null,
            strain,
            /* files= */ null,
            LevelSupport.FRESH,
            /* facesNetwork= */ false,
            AuditHealth.WRITING),
        age,
        0);
  }

  /** Lets a member lead for up to this time, and describes the first transfer. */
  private String lead(NodeId leader, int seconds) {
    for (int second = 0; second <= seconds; second++) {
      now += TimeUnit.SECONDS.toNanos(1);
      NodeId target = placement.due(zone, leader, voters, now);
      if (target != null) {
        return target + " after " + second;
      }
    }
    return NEVER;
  }

  @Test
  void onlyALeaderOutsideThePreferredZoneTransfers() {
    assertEquals(NEVER, lead(OTHER, 1_000));
    zone = "far";
    assertEquals(NEVER, lead(SELF, 1_000));
    zone = "";
    assertEquals(NEVER, lead(SELF, 1_000));
    zone = "home";
    assertEquals("n2 after 10", lead(SELF, 1_000));
  }

  @Test
  void transferIsLogged() {
    Logger logger = (Logger) LoggerFactory.getLogger(LeaderPlacement.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try {
      lead(SELF, 1_000);
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }
    assertEquals(
        List.of("n1 transfers its leadership to n2 in the preferred zone home"),
        log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }

  @Test
  void voterMustBeReadyWithoutInterruption() {
    for (Known unready :
        List.of(
            report("home", 3_000, 100, false),
            report("home", 0, 3_000, false),
            report("home", 0, -1, false),
            report("home", 0, 100, false, SnapshotStrain.SHORT_OF_MEMORY),
            report("home", 0, 100, true))) {
      assertEquals(NEVER, lead(SELF, 9));
      reports.put(HOME, unready);
      assertEquals(NEVER, lead(SELF, 1_000));
      reports.put(HOME, ready("home"));
    }
    voters = List.of(SELF, OTHER);
    assertEquals(NEVER, lead(SELF, 1_000));
  }

  @Test
  void failedTransfersTakeTurnsAndDoubleTheWait() {
    reports.put(OTHER, ready("home"));
    for (String expected :
        List.of(
            "n2 after 10",
            "n3 after 20",
            "n2 after 40",
            "n3 after 80",
            "n2 after 160",
            "n3 after 320",
            "n2 after 600",
            "n3 after 600")) {
      assertEquals(expected, lead(SELF, 1_000));
    }
  }

  @Test
  void lossesDoubleTheWaitUntilTheZoneKeepsTheLeadership() {
    lead(HOME, 5);
    lead(OTHER, 5);
    lead(HOME, 5);
    assertEquals("n2 after 40", lead(SELF, 1_000));
    lead(HOME, 5);
    assertEquals("n2 after 80", lead(SELF, 1_000));
    lead(HOME, 600);
    assertEquals("n2 after 20", lead(SELF, 1_000));
  }
}
