package io.lockstep.http;

import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;

/** {@code /openapi.json}: the OpenAPI document. */
public final class OpenApiResource implements Resource {
  /** The route. */
  public static final String PATH = "/openapi.json";

  private final StaticFile document = new StaticFile("application/json", ApiDescription::bytes);

  @Override
  public boolean isPublic() {
    return true;
  }

  @Override
  public void serve(Exchange exchange) {
    exchange.route("GET /openapi.json");
    AllowedMethods.readOnly(exchange);
    exchange.query().finish();
    document.send(exchange);
  }
}
