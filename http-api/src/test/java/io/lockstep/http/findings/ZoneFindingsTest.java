package io.lockstep.http.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZoneFindingsTest {
  /** Each character is the zone of a voter: "-" for none, and "?" if it has not reported. */
  @ParameterizedTest
  @CsvSource({
    "abc, a, ''",
    "aabbc, '', ''",
    "---, '', ''",
    "a, '', ''",
    "ab?, '', ''",
    "aab, '', 'The zone a has 2 of 3 voters: n0, n1.'",
    "aa?, '', The zone a has 2 of 3",
    "aabc, '', The zone a has 2 of 4",
    "aabb, '', The zone a has 2 of 4|The zone b has 2 of 4",
    "ab-, '', 'Some voters have no zone: n2.'",
    "abc, d, No voter is known to be in the zone d"
  })
  void warningsFollowTheZonesOfTheVoters(String layout, String preferred, String expected) {
    List<NodeId> voters = new ArrayList<>();
    Map<NodeId, String> zones = new TreeMap<>(Map.of(new NodeId("observer"), "d"));
    for (int i = 0; i < layout.length(); i++) {
      char zone = layout.charAt(i);
      voters.add(new NodeId("n" + voters.size()));
      if (zone != '?') {
        zones.put(voters.getLast(), zone == '-' ? "" : String.valueOf(zone));
      }
    }
    List<String> warnings =
        ZoneFindings.of(voters, zones, preferred).stream().map(Finding::text).toList();
    String[] beginnings = expected.isEmpty() ? new String[0] : expected.split("\\|", -1);
    assertEquals(beginnings.length, warnings.size(), warnings::toString);
    for (int i = 0; i < beginnings.length; i++) {
      assertTrue(warnings.get(i).startsWith(beginnings[i]), warnings::toString);
    }
  }
}
