package io.lockstep.http;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.server.Exchange;

/** {@code /v1/problems} and {@code /v1/problems/{code}}: the error codes and their meanings. */
public final class ProblemsResource {
  /** The path of the list of all codes. */
  public static final String PATH = "/v1/problems";

  private static final String PREFIX = PATH + "/";

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();
    String path = exchange.target().path();
    if (path.equals(PATH)) {
      list(exchange);
      return;
    }
    ProblemCode code =
        path.startsWith(PREFIX) ? ProblemCode.ofText(exchange.parameter().text()) : null;
    if (code == null) {
      exchange.problem(
          Problem.of(
              ProblemCode.NO_SUCH_ROUTE, "no error has this code: /v1/problems lists all codes"));
    } else {
      JsonWriter json = exchange.json();
      write(json, code);
      exchange.answer(200, json);
    }
  }

  private static void list(Exchange exchange) {
    JsonWriter json = exchange.json().begin().name("problems").beginArray();
    for (ProblemCode code : ProblemCode.values()) {
      write(json, code);
    }
    exchange.answer(200, json.endArray().end());
  }

  private static void write(JsonWriter json, ProblemCode code) {
    json.begin()
        .field("code", code.text())
        .field("status", code.status())
        .field("title", code.title())
        .field("meaning", code.meaning())
        .end();
  }
}
