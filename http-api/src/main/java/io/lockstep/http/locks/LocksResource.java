package io.lockstep.http.locks;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.PathVerb;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;

/** Serves all locks of one kind: locks, elections or semaphores. */
public final class LocksResource implements Resource {
  /** The part of a path before the name of a lock. */
  public static final String LOCKS = "/v1/locks/";

  /** The part of a path before the name of an election. */
  public static final String ELECTIONS = "/v1/elections/";

  /** The part of a path before the name of a semaphore. */
  public static final String SEMAPHORES = "/v1/semaphores/";

  private final LockKind kind;
  private final String prefix;
  private final LockRoutes routes;
  private final Reads reads;

  public LocksResource(
      LockKind kind,
      Coordinator coordinator,
      Mutations mutations,
      Reads reads,
      GrantSigner grants) {
    this.kind = kind;
    this.reads = reads;
    this.prefix =
        switch (kind) {
          case LOCK -> LOCKS;
          case ELECTION -> ELECTIONS;
          case SEMAPHORE -> SEMAPHORES;
        };
    LockAcquisition acquisition = new LockAcquisition(coordinator, grants);
    HolderRequests holders = new HolderRequests(mutations, grants);
    TicketRequests tickets = new TicketRequests(coordinator, mutations, grants);
    ForceRelease force = new ForceRelease(coordinator);
    this.routes =
        switch (kind) {
          case LOCK ->
              new LockRoutes()
                  .route("GET /v1/locks/{name}", this::show)
                  .route("GET /v1/locks/{name}?ticket", tickets::poll)
                  .route("DELETE /v1/locks/{name}?ticket", tickets::cancel)
                  .route("DELETE /v1/locks/{name}?force", force::serve)
                  .route("POST /v1/locks/{name}:acquire", acquisition::serve)
                  .route("POST /v1/locks/{name}:release", holders::release)
                  .route("POST /v1/locks/{name}:renew", holders::renew);
          case ELECTION ->
              new LockRoutes()
                  .route("GET /v1/elections/{name}", this::show)
                  .route("GET /v1/elections/{name}?ticket", tickets::poll)
                  .route("DELETE /v1/elections/{name}?ticket", tickets::cancel)
                  .route("DELETE /v1/elections/{name}?force", force::serve)
                  .route("POST /v1/elections/{name}:campaign", acquisition::serve)
                  .route("POST /v1/elections/{name}:renew", holders::renew)
                  .route("POST /v1/elections/{name}:proclaim", holders::proclaim)
                  .route("POST /v1/elections/{name}:transfer", holders::transfer)
                  .route("POST /v1/elections/{name}:resign", holders::release);
          case SEMAPHORE ->
              new LockRoutes()
                  .route("GET /v1/semaphores/{name}", this::show)
                  .route("GET /v1/semaphores/{name}?ticket", tickets::poll)
                  .route("DELETE /v1/semaphores/{name}?ticket", tickets::cancel)
                  .route("DELETE /v1/semaphores/{name}?force", force::serve)
                  .route("POST /v1/semaphores/{name}:acquire", acquisition::serve)
                  .route("POST /v1/semaphores/{name}:release", holders::release)
                  .route("POST /v1/semaphores/{name}:renew", holders::renew);
        };
  }

  @Override
  public void serve(Exchange exchange) {
    exchange.route(
        switch (kind) {
          case LOCK -> "locks";
          case ELECTION -> "elections";
          case SEMAPHORE -> "semaphores";
        });
    boolean hasTicket = TicketRequests.hasTicket(exchange);
    String route = prefix + "{name}";
    switch (exchange.method()) {
      case "GET", "HEAD" -> {
        LockRoutes.Handler handler =
            routes.select(exchange, "GET " + route + (hasTicket ? "?ticket" : ""));
        if (!hasTicket) {
          exchange.refuseBody();
        }
        handler.serve(exchange, nameOf(exchange), exchange.target().path());
      }
      case "DELETE" -> {
        LockRoutes.Handler handler =
            routes.select(exchange, "DELETE " + route + (hasTicket ? "?ticket" : "?force"));
        handler.serve(exchange, nameOf(exchange), exchange.target().path());
      }
      case "POST" -> {
        PathVerb target = PathVerb.of(exchange, prefix);
        Keys.requireName(target.name());
        String verbRoute = "POST " + route + ":" + target.verb();
        if (!routes.has(verbRoute)) {
          throw target.refuse(routes.verbs());
        }
        routes
            .select(exchange, verbRoute)
            .serve(exchange, new LockName(kind, target.name()), target.path());
      }
      default -> AllowedMethods.notAllowed(exchange, "GET, HEAD, POST, DELETE");
    }
  }

  private LockName nameOf(Exchange exchange) {
    Bytes name = exchange.target().bytesFrom(prefix.length());
    Keys.requireName(name);
    return new LockName(kind, name);
  }

  private void show(Exchange exchange, LockName name) {
    Query query = exchange.query();
    Consistency consistency = Consistency.of(query);
    boolean history = query.flag("history");
    query.finish();
    Need need = Need.onLock(Verb.READ, name);
    if (history) {
      reads.read(exchange, consistency, need, (x, view) -> LockStatus.showHistory(x, view, name));
    } else {
      boolean stale = consistency instanceof Consistency.Stale;
      reads.read(exchange, consistency, need, (x, view) -> LockStatus.show(x, view, stale, name));
    }
  }
}
