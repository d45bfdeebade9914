package io.lockstep.ops.node;

import io.lockstep.http.cluster.ClusterResponse;
import io.lockstep.http.cluster.JoinUserAgent;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.storage.DataDirectory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a cluster: asks one of its members to add this node as a learner, and stores the result. If
 * the node crashes between these two steps, it asks again after the restart. The member then
 * answers that the node has been added already.
 */
final class ClusterJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final long PAUSE_MILLIS = 500;
  private static final long TIMEOUT_MILLIS = 60_000;

  private final NodeConfig config;
  private final Join join;
  private final DataDirectory directory;
  private final HttpClient client;

  /** Why the last request got no answer. */
  private String failure = "no answer";

  /**
   * Creates the client, and sends no request yet.
   *
   * @param context the TLS settings; null without TLS
   */
  ClusterJoiner(
      NodeConfig config, Join join, DataDirectory directory, @Nullable SSLContext context) {
    this.config = config;
    this.join = join;
    this.directory = directory;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            // The first TLS handshake of two new processes takes seconds.
            .connectTimeout(Duration.ofSeconds(context == null ? 2 : 10));
    this.client = (context == null ? builder : builder.sslContext(context)).build();
  }

  /**
   * Whether the cluster exists and does not list this node's storage id. If this node is a founder,
   * it has lost its earlier data directory and must join like a new node.
   */
  boolean isOutside() throws StartupException {
    if (config.client().isMeantBy(join.url())) {
      return false;
    }
    ClusterResponse response = fetchCluster();
    String own = directory.identity().storage().text();
    return response != null && response.members().stream().noneMatch(each -> isOwn(each, own));
  }

  /** Returns when the cluster has added this node and the data directory has the cluster's id. */
  void run() throws StartupException {
    if (config.client().isMeantBy(join.url())) {
      throw new StartupException(
          ExitCode.USAGE,
          "--join "
              + join.url()
              + " is the address of "
              + config.id()
              + " itself: use that of a member");
    }
    LOG.info("{} asks {} to add it to the cluster", config.id(), join.url());
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    String lastError;
    do {
      HttpResponse<String> answer = send("POST", "/v1/cluster/members", body());
      if (answer != null && answer.statusCode() == 201) {
        keep(parse(answer));
        return;
      }
      if (answer != null && isMember(answer)) {
        return;
      }
      lastError = answer == null ? failure : refusal(answer);
      pause();
    } while (System.nanoTime() - deadline < 0);
    throw refused("could not join through " + join.url() + " within a minute: " + lastError);
  }

  /** Returns the message of a temporary error. Throws for any other error, which aborts startup. */
  private String refusal(HttpResponse<String> answer) throws StartupException {
    String code = ClusterResponse.problem(answer.body());
    String text = answer.statusCode() + " " + code + ": " + ClusterResponse.detail(answer.body());
    boolean temporary =
        answer.statusCode() >= 500
            || code.equals("change-in-flight")
            || code.equals("already-member") && !isListed();
    if (!temporary) {
      throw refused("the cluster at " + join.url() + " refuses to add this node: " + text);
    }
    return text;
  }

  /**
   * Whether an earlier request added this node, and only the answer was lost. If so, stores the
   * result.
   */
  private boolean isMember(HttpResponse<String> answer) throws StartupException {
    if (!ClusterResponse.problem(answer.body()).equals("already-member")) {
      return false;
    }
    ClusterResponse response = fetchCluster();
    String own = directory.identity().storage().text();
    if (response == null || response.members().stream().noneMatch(each -> isOwn(each, own))) {
      return false;
    }
    keep(response);
    return true;
  }

  private boolean isOwn(MemberInfo member, String storage) {
    return member.id().equals(config.id()) && member.storage().equals(storage);
  }

  /**
   * Whether the member at the join URL lists this node's id. That member may not have applied the
   * latest log entries yet.
   */
  private boolean isListed() throws StartupException {
    ClusterResponse response = fetchCluster();
    return response != null
        && response.members().stream().anyMatch(member -> member.id().equals(config.id()));
  }

  private @Nullable ClusterResponse fetchCluster() throws StartupException {
    HttpResponse<String> answer = send("GET", "/v1/cluster", "");
    return answer == null || answer.statusCode() != 200 ? null : parse(answer);
  }

  private ClusterResponse parse(HttpResponse<String> answer) throws StartupException {
    try {
      return ClusterResponse.parse(answer.body());
    } catch (IllegalArgumentException foreign) {
      throw refused(join.url() + " is not a Lockstep node: " + foreign.getMessage(), foreign);
    }
  }

  private void keep(ClusterResponse response) throws StartupException {
    SortedMap<NodeId, StorageId> members = new TreeMap<>();
    try {
      for (MemberInfo member : response.members()) {
        members.put(member.id(), new StorageId(member.storage()));
      }
      Identity joined = directory.identity().join(response.cluster(), members);
      directory.join(joined, new JoinedCluster(response.founders(), response.members()));
    } catch (IOException | IllegalArgumentException failed) {
      throw refused(
          "cannot store the identity that the cluster assigned: " + failed.getMessage(), failed);
    }
    LOG.info("{} has joined cluster {}", config.id(), response.cluster());
  }

  private String body() {
    NodeId replaces = join.replaces();
    return "{\"id\":\""
        + config.id()
        + "\",\"peer\":\""
        + config.peerAddress()
        + "\",\"client\":\""
        + config.clientUrl()
        + "\",\"storage_id\":\""
        + directory.identity().storage()
        + "\",\"role\":\""
        + (join.observer() ? "observer" : "voter")
        + (replaces == null ? "" : "\",\"replaces\":\"" + replaces)
        + "\"}";
  }

  private @Nullable HttpResponse<String> send(String method, String path, String body)
      throws StartupException {
    URI target = URI.create(join.url() + path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
            .timeout(ANSWER_TIMEOUT)
            .header("Content-Type", "application/json")
            .header("User-Agent", JoinUserAgent.USER_AGENT)
            .method(method, BodyPublishers.ofString(body));
    try {
      return client.send(request.uri(HttpUrl.forRequest(target)).build(), BodyHandlers.ofString());
    } catch (SSLHandshakeException rejected) {
      String cause = "no TLS connection to " + join.url() + ": " + ErrorMessage.of(rejected);
      throw new StartupException(ExitCode.TLS_REFUSED, config.id() + ": " + cause, rejected);
    } catch (IOException noAnswer) {
      LOG.info("{} {}: {}", method, target, noAnswer.toString());
      failure = "no answer (" + noAnswer + ")";
      return null;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw refused("interrupted", interrupted);
    }
  }

  private void pause() throws StartupException {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw refused("interrupted", interrupted);
    }
  }

  private StartupException refused(String why) {
    return new StartupException(ExitCode.IDENTITY_REFUSED, config.id() + ": " + why);
  }

  private StartupException refused(String why, Throwable cause) {
    return new StartupException(ExitCode.IDENTITY_REFUSED, config.id() + ": " + why, cause);
  }
}
