package io.lockstep.ops.node;

import io.lockstep.http.cluster.ClusterResponse;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.JoinToken;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.JoinClient.TemporaryFailure;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.storage.DataDirectory;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a cluster: asks one of its members to add this node as a learner, and stores the result. If
 * the node crashes between these two steps, it asks again after the restart. The member then
 * answers that the node has been added already.
 *
 * <p>Service managers do not restart a node that its cluster has refused. So this class gives up
 * only if an operator must act, and retries all other failures without a time limit.
 */
final class ClusterJoiner {
  /** The time limit of one request. */
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
  private static final long PAUSE_MILLIS_MIN = 500;
  private static final long PAUSE_MILLIS_MAX = 5_000;

  /** The pause is this fraction of the time waited so far, within its limits. */
  private static final int PAUSE_DIVISOR = 10;

  /** How often the log repeats an unchanged failure. */
  private static final long REPEAT_MILLIS = 60_000;

  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 429);
  private static final Set<String> TEMPORARY_CODES =
      Set.of("change-in-flight", "quorum-would-be-lost");

  /** The statuses for a client without the permission. */
  private static final Set<Integer> DENIED = Set.of(401, 403);

  private final NodeConfig config;
  private final Join join;
  private final DataDirectory directory;
  private final JoinClient client;
  private final Sleeper sleeper;
  private @Nullable String token;

  /** Why the last attempt failed; empty before that. */
  private volatile String failure = "";

  /** Pauses the current thread. */
  @FunctionalInterface
  interface Sleeper {
    void sleep(long millis) throws InterruptedException;
  }

  ClusterJoiner(
      NodeConfig config, Join join, DataDirectory directory, JoinClient client, Sleeper sleeper) {
    this.config = config;
    this.join = join;
    this.directory = directory;
    this.client = client;
    this.sleeper = sleeper;
  }

  /** Describes for the operator what {@link #run} waits for. Callable from any thread. */
  String waiting() {
    String last = failure;
    return "asks "
        + join.url()
        + " to add it to the cluster"
        + (last.isEmpty() ? "" : "; the last attempt failed: " + last);
  }

  /** Whether the URL of {@code --join} is the address of this node. */
  boolean asksItself() {
    return config.client().isMeantBy(join.url());
  }

  /**
   * Whether the cluster exists and is not known to list this node's storage id. If this node is a
   * founder, it has lost its earlier data directory and must join like a new node.
   */
  boolean isOutside() throws StartupException {
    if (asksItself()) {
      return false;
    }
    // Founders have no token yet when they form their cluster.
    refreshToken();
    try {
      HttpResponse<String> answer = send("GET", "/v1/cluster", "");
      if (answer.statusCode() != 200) {
        return DENIED.contains(answer.statusCode())
            && !ClusterResponse.problem(answer.body()).isEmpty();
      }
      return parse(answer).members().stream().noneMatch(this::isOwn);
    } catch (TemporaryFailure noAnswer) {
      LOG.info("{} finds no cluster at {}: {}", config.id(), join.url(), noAnswer.getMessage());
      return false;
    }
  }

  /** Returns when the cluster has added this node and the data directory has the cluster's id. */
  void run() throws StartupException {
    if (asksItself()) {
      throw new StartupException(
          ExitCode.USAGE,
          "--join "
              + join.url()
              + " is the address of "
              + config.id()
              + " itself: use that of a member");
    }
    Path tokenFile = join.tokenFile();
    if (tokenFile != null && token == null) {
      token = JoinToken.read(tokenFile);
    }
    LOG.info("{} asks {} to add it to the cluster", config.id(), join.url());
    keep(askUntilAdded());
  }

  private ClusterResponse askUntilAdded() throws StartupException {
    long waitedMillis = 0;
    long loggedAtMillis = 0;
    while (true) {
      try {
        return ask();
      } catch (TemporaryFailure failed) {
        String cause = ErrorMessage.of(failed);
        if (!cause.equals(failure) || waitedMillis - loggedAtMillis >= REPEAT_MILLIS) {
          LOG.warn("{} cannot join through {} (retrying): {}", config.id(), join.url(), cause);
          loggedAtMillis = waitedMillis;
        }
        failure = cause;
      }
      long millis = Math.clamp(waitedMillis / PAUSE_DIVISOR, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
      pause(millis);
      waitedMillis += millis;
      refreshToken();
    }
  }

  /**
   * Reads the token file again, because issuers such as Kubernetes replace tokens before they
   * expire. Keeps the previous token if the file is unusable at the moment, or is a pipe.
   */
  private void refreshToken() {
    Path file = join.tokenFile();
    if (file != null && Files.isRegularFile(file)) {
      try {
        token = JoinToken.read(file);
      } catch (StartupException unusable) {
        LOG.debug("{}", unusable.getMessage());
      }
    }
  }

  private ClusterResponse ask() throws StartupException, TemporaryFailure {
    HttpResponse<String> answer = send("POST", "/v1/cluster/members", body());
    if (answer.statusCode() == 201) {
      return parse(answer);
    }
    if (!ClusterResponse.problem(answer.body()).equals("already-member")) {
      throw temporaryOrThrow(answer);
    }
    // An earlier request may have added this node, and only its answer was lost.
    HttpResponse<String> page = send("GET", "/v1/cluster", "");
    if (page.statusCode() != 200) {
      throw temporaryOrThrow(page);
    }
    ClusterResponse cluster = parse(page);
    if (cluster.members().stream().anyMatch(this::isOwn)) {
      return cluster;
    }
    if (cluster.members().stream().anyMatch(member -> member.id().equals(config.id()))) {
      throw refusedBy(answer);
    }
    // The member that answered does not have the latest log entries yet.
    throw new TemporaryFailure(text(answer), null);
  }

  private boolean isOwn(MemberInfo member) {
    return member.id().equals(config.id())
        && member.storage().equals(directory.identity().storage().text());
  }

  /** Returns the failure of a temporary error. Throws for any other, which ends the start. */
  private TemporaryFailure temporaryOrThrow(HttpResponse<String> answer) throws StartupException {
    if (answer.statusCode() >= 500
        || TEMPORARY_STATUSES.contains(answer.statusCode())
        || TEMPORARY_CODES.contains(ClusterResponse.problem(answer.body()))) {
      return new TemporaryFailure(text(answer), null);
    }
    throw refusedBy(answer);
  }

  private StartupException refusedBy(HttpResponse<String> answer) {
    String code = ClusterResponse.problem(answer.body());
    if (code.isEmpty()) {
      return refused(join.url() + " is not a Lockstep node: it answers " + text(answer));
    }
    return refused(
        "the cluster at "
            + join.url()
            + " refuses to add this node: "
            + text(answer)
            + remedy(code));
  }

  private String remedy(String code) {
    String needed = "an auth token with the permissions read and admin on cluster";
    if (code.equals("certificate-required") && config.tls() == null) {
      return ". Start this node with --tls";
    }
    if (code.equals("already-member")) {
      return ". If the data directory of that member still exists, start this node with it. If it"
          + " is lost, run 'lockstep member remove "
          + config.id()
          + "' and start this node again. For a further member, choose another --id. After a"
          + " restore or a recovery, --join must name a member of the new cluster";
    }
    if (!code.equals("unauthenticated") && !code.equals("forbidden")) {
      return "";
    }
    return join.tokenFile() == null
        ? ". Write " + needed + " to a file, and name the file with " + JoinToken.OPTION
        : ". " + JoinToken.OPTION + " " + join.tokenFile() + " must hold " + needed;
  }

  private static String text(HttpResponse<String> answer) {
    String code = ClusterResponse.problem(answer.body());
    return code.isEmpty()
        ? "status " + answer.statusCode()
        : (answer.statusCode() + " " + code + ": " + ClusterResponse.detail(answer.body()))
            .replaceAll("\\p{Cntrl}", " ");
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
    } catch (IllegalArgumentException invalid) {
      throw refused("the cluster assigned an invalid identity: " + invalid.getMessage(), invalid);
    } catch (IOException failed) {
      String cause =
          "cannot store the identity that the cluster assigned: " + ErrorMessage.of(failed);
      throw new StartupException(ExitCode.FATAL, config.id() + ": " + cause, failed);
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

  private HttpResponse<String> send(String method, String path, String body)
      throws StartupException, TemporaryFailure {
    try {
      return client.send(method, path, body, token);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw refused("interrupted", interrupted);
    }
  }

  private void pause(long millis) throws StartupException {
    try {
      sleeper.sleep(millis);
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
