package io.lockstep.system.server.monitoring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.http.findings.FindingCode;
import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.ConsolePage;
import io.lockstep.system.clients.cli.CliRun;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Compares the findings that {@code lockstep status} and the console show for one node. */
public record ShownFindings(Browser browser, URI node) {
  /** Asserts that both show each of these findings, with the same text. */
  public void assertShown(Set<FindingCode> codes) {
    List<String> wanted = codes.stream().map(FindingCode::text).toList();
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          List<String> found = findings().stream().map(finding -> finding.text("code")).toList();
          assertEquals(
              List.of(),
              wanted.stream().filter(code -> !found.contains(code)).toList(),
              found::toString);
        });
    List<Json> findings = findings();
    String printed = withoutNumbers(CliRun.of(node.toString(), "status").out());
    ConsolePage page = new ConsolePage(browser);
    page.open(node + "/#/overview");
    for (String code : wanted) {
      Json finding =
          findings.stream()
              .filter(each -> each.text("code").equals(code))
              .findFirst()
              .orElseThrow();
      String text = withoutNumbers(finding.text("text"));
      assertTrue(printed.contains("Warning: " + text), printed);
      String selector = "[data-code=" + code + "] .text";
      page.awaitMatch(selector, ".");
      assertEquals(text, withoutNumbers(page.text(selector)));
    }
    page.awaitMatch(
        findings.getFirst().text("severity").equals("critical") ? "#health.bad" : "#health.warn",
        ".");
    assertEquals(List.of(), browser.takeFaults());
  }

  private List<Json> findings() {
    return Json.parse(CliRun.of(node.toString(), "status", "-o", "json").out()).list("findings");
  }

  /** A duration in a text grows between two requests. */
  private static String withoutNumbers(String text) {
    return text.replaceAll("\\b\\d[\\d.hms]*", "#");
  }
}
