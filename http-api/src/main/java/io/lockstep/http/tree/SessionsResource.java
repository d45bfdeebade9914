package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Znode;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/tree/sessions}: lists, shows and removes the sessions of ZooKeeper's clients. A
 * session is a lease, so the permissions for all leases apply. ACLs do not.
 */
public final class SessionsResource {
  static final Need TO_READ = Need.on(ObjectKind.LEASE, Verb.READ);

  private final Mutations mutations;
  private final Reads reads;

  public SessionsResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  public void list(Exchange exchange) {
    TreeReader.begin(exchange);
    long after = TreeTargets.sessionAfter(exchange.query());
    int limit = TreeTargets.limit(exchange.query());
    TreeReader.read(reads, exchange, List.of(TO_READ), reader -> sendPage(reader, after, limit));
  }

  private static void sendPage(TreeReader reader, long after, int limit) {
    OrderedMap<Long, Session> all = reader.view.tree().sessions();
    List<Session> page = new ArrayList<>();
    boolean more = false;
    for (Session session : all.after(after).values()) {
      more = page.size() == limit;
      if (more) {
        break;
      }
      page.add(session);
    }
    String last = more ? TreeTargets.sessionText(page.getLast().id()) : null;
    reader.send(
        reader
            .response()
            .list(
                "sessions",
                page,
                (json, session) -> TreeFields.session(json.begin(), reader.view, session).end())
            .then(json -> TreeFields.next(json.field("count", all.size()), last)));
  }

  public void show(Exchange exchange) {
    TreeReader.begin(exchange);
    long id = idOf(exchange);
    String after = TreeTargets.nameAfter(exchange.query());
    int limit = TreeTargets.limit(exchange.query());
    TreeReader.read(
        reads,
        exchange,
        List.of(TO_READ),
        reader -> {
          Session session = reader.view.tree().session(id);
          if (session == null) {
            throw new ProblemException(
                Problems.of(new Failure.SessionRefused(SessionRefusal.ENDED), null));
          }
          new Ephemerals(reader, session, after, limit).run();
        });
  }

  public void remove(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    long id = idOf(exchange);
    exchange.query().finish();
    mutations.submit(
        exchange,
        new RemoveSession(id),
        Bytes.EMPTY,
        (x, applied, result) -> {
          var removed = Mutations.expect(TreeResult.Removed.class, result);
          JsonWriter json = x.json().begin().field("id", TreeTargets.sessionText(id));
          json.field("expires_in_ms", removed.expiresInMillis())
              .field("ephemeral_count", removed.ephemerals());
          x.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
        });
  }

  private static long idOf(Exchange exchange) {
    return TreeTargets.session(exchange.parameter().text());
  }

  /** A session with a page of those of its nodes that the client's roles cover. */
  private static final class Ephemerals {
    private final TreeReader reader;
    private final Session session;
    private final MapCursor<String, Boolean> paths;
    private final int limit;
    private final List<Znode> page = new ArrayList<>();
    private boolean more;

    Ephemerals(TreeReader reader, Session session, @Nullable String after, int limit) {
      this.reader = reader;
      this.session = session;
      this.paths = session.ephemerals().after(after).cursor();
      this.limit = limit;
    }

    void run() {
      reader.inSteps(this::addNode, this::send);
    }

    private boolean addNode() {
      String path = paths.nextKey();
      if (path != null && reader.roleAllows(path)) {
        more = page.size() == limit;
        if (!more) {
          page.add(reader.existing(path));
        }
      }
      return path != null && !more;
    }

    private void send() {
      reader.send(
          reader
              .response()
              .then(json -> TreeFields.session(json, reader.view, session))
              .list(
                  "ephemerals", page, (json, one) -> TreeFields.ephemeral(json.begin(), one).end())
              .then(json -> TreeFields.next(json, more ? page.getLast().path() : null)));
    }
  }
}
