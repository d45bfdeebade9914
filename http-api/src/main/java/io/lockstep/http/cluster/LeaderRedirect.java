package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.PlainPorts;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.regex.Pattern;

/**
 * Implements the query parameter {@code redirect}: a follower responds with 307 and the leader's
 * URL instead of forwarding the request. If a redirect is not possible, the node handles the
 * request as if the parameter were absent.
 */
public final class LeaderRedirect {
  private static final String REDIRECT = "redirect";

  private static final int TEMPORARY_REDIRECT = 307;

  /**
   * The path segments {@code .} and {@code ..}. Clients resolve them before they follow a redirect,
   * and so would request another path.
   */
  private static final Pattern DOT_SEGMENTS =
      Pattern.compile("/(\\.|%2e){1,2}(/|$)", Pattern.CASE_INSENSITIVE);

  private static final Pattern URL = Pattern.compile("https?://[!-~]+");

  private final Coordinator coordinator;
  private final ClusterDirectory directory;

  public LeaderRedirect(Coordinator coordinator, ClusterDirectory directory) {
    this.coordinator = coordinator;
    this.directory = directory;
  }

  /** Responds with a redirect if the client wants one and it is possible. */
  public boolean redirect(Exchange exchange) {
    Query query = exchange.query();
    if (!query.has(REDIRECT)) {
      return false;
    }
    boolean requested = query.flag(REDIRECT);
    boolean local =
        query.has("min_revision")
            || query.has("max_staleness")
            || "stale".equals(query.text("consistency"));
    Target target = exchange.target().without(REDIRECT);
    // All attempts with an idempotency key must have the same query, so remove the parameter.
    exchange.retarget(target);
    String leader = requested && !local ? leaderUrl(exchange) : "";
    // The resource refuses such a body at once. A redirect would wait for it.
    boolean unexpectedBody =
        exchange.channel().bodyLength() != 0
            && (exchange.isRead() || exchange.method().equals("DELETE"));
    if (leader.isEmpty() || unexpectedBody || DOT_SEGMENTS.matcher(target.path()).find()) {
      return false;
    }
    exchange.record().route(REDIRECT);
    String location = leader + target.encoded();
    exchange.body(body ->
        exchange
            .with(HttpHeaders.LOCATION, location)
            .sendEmpty(TEMPORARY_REDIRECT, coordinator.view().revision()));
    return true;
  }

  /** The URL of the leader for clients; empty if this node leads, or if the URL is unknown. */
  private String leaderUrl(Exchange exchange) {
    RaftStatus status = coordinator.status();
    NodeId leader = status.leader();
    if (leader == null || leader.equals(coordinator.self())) {
      return "";
    }
    String url =
        MemberFields.clientOf(directory, status.membership(), coordinator.view().members(), leader);
    if (exchange.serverContext().isPlainPort()) {
      url = PlainPorts.urlOf(coordinator, leader, url);
    }
    return URL.matcher(url).matches() ? url : "";
  }
}
