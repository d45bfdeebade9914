package io.lockstep.http.openapi;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;

/** Makes a single node return the responses about periods and jobs. */
final class JobScript {
  private static final String SHORT_TIMEOUT = "Request-Timeout: 100ms";

  private final Contract contract;
  private final RawHttpClient http;

  JobScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.http = node.client();
  }

  void run() throws IOException {
    String claim = "{\"period\":\"2026-11-21\",\"ttl\":\"1h\"}";
    request(404, "DELETE", "/v1/once/nightly", "");
    Response claimed = request(200, "POST", "/v1/once/nightly:claim", claim);
    request(409, "DELETE", "/v1/once/nightly", "");
    request(423, "POST", "/v1/once/nightly:claim", claim);
    request(200, "GET", "/v1/once/nightly?period=2026-11-21", "");
    request(504, "GET", "/v1/once/nightly?period=2026-11-21&min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/once/" + "k".repeat(1025) + "?period=1", "");
    String token = "{\"token\":" + claimed.json().get("token").asLong() + "}";
    request(200, "POST", "/v1/once/nightly:done", token);
    request(409, "POST", "/v1/once/nightly:claim", claim);
    request(409, "POST", "/v1/once/nightly:done", "{\"token\":7}");
    for (String jobs : List.of("/v1/jobs", "/v1/jobs/nightly")) {
      request(200, "GET", jobs, "");
      request(504, "GET", jobs + "?min_revision=99999", "", SHORT_TIMEOUT);
    }
    request(200, "POST", "/v1/once/nightly:reopen", "{\"period\":\"2026-11-21\"}");
    request(404, "POST", "/v1/once/nightly:reopen", "{\"period\":\"2026-11-21\"}");
    String schedule = "{\"cron\":\"@yearly\",\"zone\":\"UTC\"}";
    Response due = request(200, "POST", "/v1/once/nightly:claim", schedule);
    request(423, "POST", "/v1/once/nightly:claim", schedule);
    request(200, "POST", "/v1/once/nightly:done", "{\"token\":" + due.json().get("token") + "}");
    request(200, "POST", "/v1/locks/yearly:acquire", schedule);
    request(200, "POST", "/v1/jobs/yearly:fail?kind=lock", schedule);
    for (String verb : List.of(":pause", ":resume")) {
      request(200, "POST", "/v1/jobs/nightly" + verb, "{}");
      request(200, "GET", "/v1/jobs/nightly", "");
      request(404, "POST", "/v1/jobs/none" + verb, "{}");
    }
    request(200, "DELETE", "/v1/jobs/nightly", "");
    request(404, "DELETE", "/v1/jobs/nightly", "");
    request(404, "GET", "/v1/jobs/nightly", "");
    request(200, "DELETE", "/v1/once/nightly", "");
  }

  private Response request(int status, String method, String target, String body, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, body, headers);
  }
}
