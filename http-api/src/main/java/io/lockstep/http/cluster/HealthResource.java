package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.findings.Readiness;
import io.lockstep.http.findings.Readiness.Check;
import io.lockstep.service.Coordinator;
import java.util.List;

/** {@code /livez} and {@code /readyz}: the liveness and readiness checks of this node. */
public final class HealthResource {
  /** Returns 200 as long as the process answers at all. */
  public static final String LIVE = "/livez";

  /** Returns 200 while this node can serve requests, else 503 with the failed checks. */
  public static final String READY = "/readyz";

  private final Coordinator coordinator;

  public HealthResource(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  public void live(Exchange exchange) {
    readVerbose(exchange);
    exchange.answer(200, exchange.json().begin().field("status", "ok").end());
  }

  /** Checks the request, and returns its only parameter. */
  private static boolean readVerbose(Exchange exchange) {
    exchange.refuseBody();
    boolean verbose = exchange.query().flag("verbose");
    exchange.query().finish();
    return verbose;
  }

  public void ready(Exchange exchange) {
    boolean verbose = readVerbose(exchange);
    List<Check> checks = new Readiness(coordinator).checks(exchange);
    boolean passed = checks.stream().allMatch(Check::passed);
    JsonWriter json = exchange.json().begin().field("status", passed ? "ok" : "not ready");
    if (verbose || !passed) {
      json.name("checks").beginArray();
      for (Check check : checks) {
        json.begin()
            .field("name", check.name())
            .field("ok", check.passed())
            .field("detail", check.detail())
            .end();
      }
      json.endArray();
    }
    exchange.answer(passed ? 200 : 503, json.end());
  }
}
