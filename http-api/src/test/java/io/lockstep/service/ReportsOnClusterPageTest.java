package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static io.lockstep.service.MemberReportsTest.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How {@code GET /v1/cluster} shows the reports of other members. */
class ReportsOnClusterPageTest {
  private static final String COMMIT = "0123456789ab";
  private static final MemberReport.Certificate CERTIFICATE =
      MemberReport.Certificate.of(TestCertificates.PROD.node());

  @Test
  void clusterPageShowsCurrentStalenessAndIssuersAndWarnings() throws IOException {
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode n1 =
        new HttpTestNode(SELF, List.of(SELF, OTHER, THIRD), new TestNetwork(), options)
            .startCutOff()) {
      MemberReports reports = n1.coordinator.reports();
      reports.arrived(OTHER, report(44, CERTIFICATE, COMMIT));
      reports.arrived(
          THIRD, report(44, MemberReport.Certificate.of(new TestCertificates("test").node()), ""));
      Waiting.until(
          "the report has an age",
          () -> n1.client().get("/v1/cluster").json().at("/members/1/report_age_ms").asLong() > 0);
      JsonNode page = n1.client().get("/v1/cluster").json();
      JsonNode n2 = page.at("/members/1");
      assertEquals(44 + n2.get("report_age_ms").asLong(), n2.get("staleness_ms").asLong());
      assertEquals("CN=prod CA 1", n2.path("certificate_issuer").asText());
      assertEquals("2030-03-17T17:46:40Z", n2.path("certificate_expires").asText());
      assertEquals(COMMIT, n2.path("commit").asText());
      assertFalse(page.at("/members/2").has("commit"), "n3 reports no commit");
      assertFalse(page.at("/members/0").has("certificate_issuer"), "n1 has no TLS");
      assertTrue(
          page.get("warnings")
              .toString()
              .contains("n3 is from CN=test CA 1, which is not trusted by n2"),
          page::toString);
    }
  }
}
