package io.lockstep.http;

import io.lockstep.frontend.server.Exchange;

/** {@code /openapi.json}: the OpenAPI document. */
public final class OpenApiResource {
  /** The route. */
  public static final String PATH = "/openapi.json";

  private final StaticFile document = new StaticFile("application/json", ApiDescription::bytes);

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();
    document.send(exchange);
  }
}
