package io.lockstep.http;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;

/**
 * {@code /}: a text that lists the main pages. A browser gets the console instead: a page for
 * operators.
 */
public final class RootResource {
  /** The route. */
  public static final String PATH = "/";

  private static final String TEXT =
      """
      This is a node of Lockstep, a coordination service.
      /               in a browser: the console
      /docs           the API documentation
      /openapi.json   the API as an OpenAPI document
      /v1/cluster     the members of the cluster and their state
      /v1/problems    the error codes and their meanings
      The reference is in docs/reference/http-api.md, next to the program.
      """;

  private final StaticFile console = DocsResource.console();

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();
    exchange.response().varies(HeaderNames.ACCEPT);
    if (AcceptHeader.prefersSecond(exchange.list(HttpHeaders.ACCEPT), "text/plain", "text/html")) {
      DocsResource.send(exchange, console);
      return;
    }
    exchange.send(
        200, exchange.serverContext().nodeInfo().revision(), KeyFields.TEXT, Buffer.buffer(TEXT));
  }
}
