package io.lockstep.http.locks;

import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.PathVerb;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.service.Coordinator;

/**
 * {@code /v1/locks:acquire}, or {@code /v1/locks?verb=acquire}: acquires several locks together, or
 * none of them. {@code GET /v1/locks} lists the locks.
 */
public final class MultiLocksResource implements Resource {
  /** The path with the verb. */
  public static final String PATH = "/v1/locks:acquire";

  /** The path for clients that cannot send colons, with the verb as a parameter. */
  public static final String PLAIN_PATH = "/v1/locks";

  private final LockAcquisition acquisition;
  private final ListResource list;

  public MultiLocksResource(Coordinator coordinator, Reads reads, GrantSigner grants) {
    this.list = ListResource.ofLocks(reads);
    this.acquisition = new LockAcquisition(coordinator, grants);
  }

  @Override
  public void serve(Exchange exchange) {
    if (exchange.target().path().equals(PLAIN_PATH) && !exchange.method().equals("POST")) {
      if (exchange.method().equals("GET") || exchange.method().equals("HEAD")) {
        list.serve(exchange);
      } else {
        AllowedMethods.notAllowed(exchange, "GET, HEAD, POST");
      }
      return;
    }
    AcceptHeader.json(exchange);
    AllowedMethods.postOnly(exchange);
    exchange.route("POST /v1/locks:acquire");
    PathVerb.require(exchange, PLAIN_PATH, "acquire");
    acquisition.serveTogether(exchange);
  }
}
