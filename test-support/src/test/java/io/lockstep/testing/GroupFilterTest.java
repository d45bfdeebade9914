package io.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class GroupFilterTest {
  private static final List<String> ALL =
      List.of("inherited", "inner", "marked", "plain", "repeated", "unmarked");

  @ParameterizedTest
  @CsvSource({
    "io.lockstep.raft.core.VoteTest, VERIFY",
    "io.lockstep.system.faults.HistoryTest, VERIFY",
    "io.lockstep.system.faults.BadLinkIT, FAULTS",
    "io.lockstep.system.server.locks.PausedHolderIT, SERVER",
    "io.lockstep.system.server.overload.StallIT, LIMITS",
    "io.lockstep.system.clients.ha.FlinkIT, HA",
    "io.lockstep.system.clients.hands.WaveIT, CLIENTS",
    "io.lockstep.system.unknown.NewIT,",
    "io.lockstep.raft.core.VoteTests,"
  })
  void groupFollowsFromTheNameOfAnUnmarkedClass(String className, Group group) {
    assertEquals(Optional.ofNullable(group), Group.ofUnmarked(className));
  }

  @Test
  void eachTestIsInTheGroupOfItsNearestMarker() {
    assertEquals(List.of("unmarked"), selected(Map.of("tests.group", "verify")));
    assertEquals(List.of("inherited", "inner", "plain"), selected(Map.of("tests.group", "etcd")));
    assertEquals(List.of("marked", "repeated"), selected(Map.of("tests.group", "client-faults")));
    assertEquals(List.of(), selected(Map.of("tests.group", "model")));
  }

  @Test
  void listSelectsTheTestsOfEachGroup() {
    assertEquals(
        List.of("marked", "repeated", "unmarked"),
        selected(Map.of("tests.group", "verify,client-faults")));
  }

  @Test
  void selectionByNameIgnoresTheGroup() {
    assertEquals(ALL, selected(Map.of()));
    assertEquals(ALL, selected(Map.of("tests.group", "verify", "test", "Marked")));
    assertEquals(ALL, selected(Map.of("tests.group", "verify", "it.test", "Marked")));
  }

  @Test
  void unknownGroupIsRefusedWithTheNamesOfTheGroups() {
    String message =
        assertThrows(IllegalArgumentException.class, () -> selected(Map.of("tests.group", "fault")))
            .getMessage();
    assertTrue(message.contains("'fault'") && message.contains("faults, client-faults"), message);
  }

  private static List<String> selected(Map<String, String> settings) {
    Properties properties = new Properties();
    properties.putAll(settings);
    LauncherConfig config =
        LauncherConfig.builder()
            .enablePostDiscoveryFilterAutoRegistration(false)
            .addPostDiscoveryFilters(new GroupFilter(properties))
            .build();
    TestPlan plan =
        LauncherFactory.create(config)
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClass(Marked.class), selectClass(Unmarked.class))
                    .build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .flatMap(test -> test.getSource().stream())
        .filter(MethodSource.class::isInstance)
        .map(source -> ((MethodSource) source).getMethodName())
        .sorted()
        .toList();
  }

  /** The classes below are only discovered. Maven runs no static nested class. */
  @InGroup(Group.ETCD)
  abstract static class Base {
    @Test
    void inherited() {
      fail();
    }
  }

  static class Marked extends Base {
    @Test
    void plain() {
      fail();
    }

    @InGroup(Group.CLIENT_FAULTS)
    @Test
    void marked() {
      fail();
    }

    @InGroup(Group.CLIENT_FAULTS)
    @RepeatedTest(2)
    void repeated() {
      fail();
    }

    @Nested
    class Inner {
      @Test
      void inner() {
        fail();
      }
    }
  }

  static class Unmarked {
    @Test
    void unmarked() {
      fail();
    }
  }
}
