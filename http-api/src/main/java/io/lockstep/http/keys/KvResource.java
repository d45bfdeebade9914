package io.lockstep.http.keys;

import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.UnsupportedHeaders;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.watch.WatchHub;
import io.lockstep.service.Coordinator;

/** {@code /v1/kv}: reads, writes and deletes keys. */
public final class KvResource implements Resource {
  /** The part of a path before the key. */
  public static final String PREFIX = "/v1/kv/";

  private final KvPut put;
  private final KvGet get;
  private final KvDelete delete;

  public KvResource(Coordinator coordinator, Mutations mutations, Reads reads, WatchHub hub) {
    this.put = new KvPut(coordinator, mutations);
    this.get = new KvGet(reads, hub);
    this.delete = new KvDelete(mutations);
  }

  @Override
  public UnsupportedHeaders unsupportedHeaders() {
    return UnsupportedHeaders.NOTHING;
  }

  @Override
  public void serve(Exchange exchange) {
    switch (exchange.method()) {
      case "GET", "HEAD" -> get.serve(exchange, Keys.of(exchange, PREFIX));
      case "PUT" -> put.serve(exchange, Keys.of(exchange, PREFIX));
      case "DELETE" -> delete.serve(exchange, Keys.of(exchange, PREFIX));
      default -> {
        exchange.route("kv");
        AllowedMethods.notAllowed(exchange, "GET, HEAD, PUT, DELETE");
      }
    }
  }
}
