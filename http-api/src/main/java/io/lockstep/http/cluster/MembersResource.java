package io.lockstep.http.cluster;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code /v1/cluster/members}: adds members, promotes them to voters, and removes them. */
public final class MembersResource {
  private static final Pattern PEER =
      Pattern.compile("(\\[[0-9a-fA-F:]+]|[^:\\s\\[\\]]+):\\d{1,5}");

  private final Coordinator coordinator;
  private final ClusterDirectory directory;

  public MembersResource(Coordinator coordinator, ClusterDirectory directory) {
    this.coordinator = coordinator;
    this.directory = directory;
  }

  public void remove(Exchange exchange) {
    NodeId id = idOf(exchange.parameter().text());
    exchange.query().finish();
    exchange.refuseBody();
    change(exchange, new MembershipChange.Remove(id), done -> removed(exchange, id, done));
  }

  public void promote(Exchange exchange) {
    NodeId id = idOf(exchange.parameter().bytes().utf8());
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody.parse(body).finish();
      change(
          exchange,
          new MembershipChange.Promote(id),
          done -> changed(exchange, 200, id, "voter", done));
    });
  }

  private static NodeId idOf(String text) {
    try {
      return new NodeId(text);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.MEMBER_NOT_FOUND,
                  "this is not a member id: 'lockstep status' lists the members")
              .withHttpAdvice("GET /v1/cluster lists the members"));
    }
  }

  public void add(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      NodeId id = parse("id", json.text("id"), NodeId::new);
      StorageId storage = parse("storage_id", json.text("storage_id"), StorageId::new);
      String peer = parse("peer", json.text("peer"), MembersResource::checkPeer);
      String client = json.text("client");
      boolean observer = isObserver(json.text("role"));
      String replaces = json.text("replaces");
      NodeId replaced = replaces == null ? null : parse("replaces", replaces, NodeId::new);
      json.finish();
      requireLevel(exchange, id);
      change(
          exchange,
          additionOf(id, storage, peer, client == null ? "" : client, observer, replaced),
          done -> changed(exchange, 201, id, observer ? "observer" : "learner", done));
    });
  }

  /**
   * Refuses a node whose program does not support the cluster's level, because the node would stop
   * once it has joined.
   */
  private void requireLevel(Exchange exchange, NodeId id) {
    int supported = JoinUserAgent.levelMax(exchange.header(HttpHeaders.USER_AGENT));
    int level = coordinator.view().level();
    if (supported < level) {
      JsonWriter members = new JsonWriter(32).beginArray().value(id.text()).endArray();
      throw new ProblemException(
          Problem.of(
                  ProblemCode.MEMBER_TOO_OLD,
                  "the cluster is at level "
                      + level
                      + ", but the version of Lockstep on "
                      + id
                      + " supports only levels up to "
                      + supported
                      + ": start it with the version of the other members")
              .with(new Problem.Member.Json("members", members)));
    }
  }

  private static MembershipChange additionOf(
      NodeId id,
      StorageId storage,
      String peer,
      String client,
      boolean observer,
      @Nullable NodeId replaces) {
    try {
      return new MembershipChange.AddLearner(
          new MemberInfo(id, storage.text(), peer, client), observer, replaces);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, String.valueOf(e.getMessage())));
    }
  }

  private static <T> T parse(String name, @Nullable String text, Function<String, T> parser) {
    if (text == null) {
      throw FieldProblems.missing(name);
    }
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw FieldProblems.bad(name, "is invalid: " + e.getMessage());
    }
  }

  private static String checkPeer(String text) {
    if (!PEER.matcher(text).matches()) {
      throw new IllegalArgumentException("a peer address is host:port");
    }
    return text;
  }

  private static boolean isObserver(@Nullable String role) {
    if (role == null || role.equals("voter")) {
      return false;
    }
    if (role.equals("observer")) {
      return true;
    }
    throw FieldProblems.bad("role", "must be voter or observer");
  }

  private void change(
      Exchange exchange, MembershipChange change, Consumer<ChangeOutcome.Done> onDone) {
    MemberChangeRequests.submit(coordinator, exchange, change, onDone);
  }

  private void changed(
      Exchange exchange, int status, NodeId id, String role, ChangeOutcome.Done done) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("id", id.text())
            .field("role", role)
            .field("index", done.index());
    MemberFields.write(
        json, directory, done.membership(), coordinator.view().members(), member -> {});
    exchange.answer(status, coordinator.view().revision(), json.end());
  }

  private void removed(Exchange exchange, NodeId id, ChangeOutcome.Done done) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("id", id.text())
            .field("removed", true)
            .field("index", done.index());
    MemberFields.write(
        json, directory, done.membership(), coordinator.view().members(), member -> {});
    exchange.answer(200, coordinator.view().revision(), json.end());
  }
}
