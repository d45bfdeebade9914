package io.lockstep.cli.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Names the things that an import copies or leaves out, and that can make a client fail later. */
final class Differences {
  static final Set<String> SCHEMES = Set.of("world", "digest", "ip", "x509", "sasl");

  private static final int ADMIN = 16;
  private static final int EPHEMERALS_MAX = 50_000;
  private static final long EPHEMERAL_CHARACTERS_MAX = 16 << 20;
  private static final int PATH_BYTES_MAX = 16 << 10;
  private static final int ACL_ENTRIES_MAX = 256;
  private static final long REPLY_BYTES_MAX = 32 << 20;

  /** A shorter list of the longest names fits into a reply. */
  private static final long SAFE_CHILDREN = REPLY_BYTES_MAX / (PATH_BYTES_MAX + Integer.BYTES);

  /** The fields of a request beside its path and data. */
  private static final int REQUEST_BYTES = 20;

  private final List<String> found = new ArrayList<>();
  private final Map<String, String> pathsByScheme = new HashMap<>();
  private final Map<String, Long> listBytes = new HashMap<>();
  private final Map<Long, LongSummaryStatistics> ephemerals = new HashMap<>();
  private final Set<String> digestUsers = new TreeSet<>();
  private Json target = Json.object();
  private @Nullable SourceNode guarded;
  private boolean hasAcls;
  private String largest = "";
  private long largestBytes;

  /** Looks at a node of the subtree, or at an ancestor. */
  void add(SourceNode node) {
    String path = node.path();
    hasAcls |= !node.acl().equals(SourceNode.OPEN);
    node.acl().forEach(entry -> pathsByScheme.putIfAbsent(entry.getId().getScheme(), path));
    noteIfGuarded(node);
    if (node.stat().getNumChildren() > SAFE_CHILDREN) {
      listBytes.put(path, 0L);
    }
    listBytes.computeIfPresent(
        SourceNode.parentOf(path),
        (parent, sum) -> sum + Integer.BYTES + bytesOf(path.substring(path.lastIndexOf('/') + 1)));
    long bytes = REQUEST_BYTES + bytesOf(path) + node.stat().getDataLength();
    if (bytes > largestBytes) {
      largestBytes = bytes;
      largest = path;
    }
    if (node.isEphemeral()) {
      ephemerals
          .computeIfAbsent(node.stat().getEphemeralOwner(), id -> new LongSummaryStatistics())
          .accept(path.length());
      if (bytesOf(path) > PATH_BYTES_MAX
          || node.acl().size() > ACL_ENTRIES_MAX
          || node.acl().stream().anyMatch(entry -> !SCHEMES.contains(entry.getId().getScheme()))) {
        found.add(
            "Lockstep cannot hold the path or the ACL of the ephemeral znode '"
                + path
                + "': change its client");
      }
    }
  }

  /** Looks at a node below {@code /zookeeper}, which no import copies. */
  void addOfSystem(SourceNode node) {
    String path = node.path();
    noteIfGuarded(node);
    if (path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_limits")) {
      found.add(
          "the quota '"
              + path
              + "' is left out: give its client's user a quota with 'lockstep quota set'");
    } else if (!node.isAncestor() && !path.matches("/zookeeper(/config|/quota(/.*)?)?")) {
      leftOut(path);
    }
  }

  void leftOut(String path) {
    found.add(
        "'"
            + path
            + "' is left out, because it is below /zookeeper: copy it with 'lockstep tree create'");
  }

  /** Looks at a response of Lockstep's comparison. */
  void compared(Json response) {
    target = response.get("settings");
    response.list("digest_users").forEach(user -> digestUsers.add(user.asText()));
  }

  private void noteIfGuarded(SourceNode node) {
    if (guarded == null
        && node.acl().stream()
            .allMatch(entry ->
                (entry.getPerms() & ADMIN) == 0
                    || entry.getId().getScheme().matches("digest|sasl"))) {
      guarded = node;
    }
  }

  private static long bytesOf(String text) {
    return text.getBytes(UTF_8).length;
  }

  /** Returns all differences. */
  List<String> finish(SourceSettings source, boolean usesSasl) {
    listBytes.forEach((path, bytes) ->
        addIf(
            bytes > REPLY_BYTES_MAX,
            "the names of the children of '"
                + path
                + "' exceed 32 MiB, so no client can list them: delete some"));
    ephemerals.forEach((id, paths) ->
        addIf(
            paths.getCount() > EPHEMERALS_MAX || paths.getSum() > EPHEMERAL_CHARACTERS_MAX,
            "session 0x"
                + Long.toHexString(id)
                + " has more than 50,000 ephemeral znodes, or 16 MiB of their paths: use several"
                + " sessions"));
    if (hasAcls) {
      SourceSettings.Stranger stranger =
          guarded == null ? SourceSettings.Stranger.UNKNOWN : source.tryAsStranger(guarded);
      addIf(
          stranger == SourceSettings.Stranger.ADMITTED,
          "ZooKeeper ignores ACLs (skipACL=yes), or the import's certificate is its super user."
              + " Lockstep checks ACLs, so clients without credentials get NoAuth. To drop the"
              + " ACLs, add --open-acls");
      addIf(
          stranger == SourceSettings.Stranger.UNKNOWN
              || stranger == SourceSettings.Stranger.NEEDS_SASL,
          "ZooKeeper does not show whether it checks ACLs. If it has skipACL=yes, add --open-acls");
      addIf(
          stranger == SourceSettings.Stranger.NEEDS_SASL && !target.flag("sasl_required"),
          "ZooKeeper requires SASL, but Lockstep does not: set --zookeeper-sasl-required");
    }
    compareSettings(source, usesSasl);
    return found;
  }

  private void compareSettings(SourceSettings source, boolean usesSasl) {
    addIf(
        source.tls() == null && !target.flag("plain_port"),
        "ZooKeeper serves clients without TLS, but Lockstep does not: set --zookeeper-plain");
    addIf(
        (source.tls() != null || pathsByScheme.containsKey("x509")) && !target.flag("tls_port"),
        "ZooKeeper serves clients with TLS, but Lockstep does not: set --zookeeper and --tls");
    addIf(
        pathsByScheme.containsKey("x509"),
        "ACLs name certificates, as that of '"
            + pathsByScheme.get("x509")
            + "' does: Lockstep must trust their authority");
    addIf(
        (usesSasl || pathsByScheme.containsKey("sasl")) && !target.flag("sasl"),
        "ZooKeeper's clients use SASL, but Lockstep does not serve it: set --zookeeper-jaas");
    addIf(
        largestBytes >= target.number("request_bytes_max"),
        "a write of '"
            + largest
            + "' takes "
            + largestBytes
            + " bytes: raise --zookeeper-request-max");
    addIf(
        target.flag("enforced"),
        "Lockstep enforces permissions: give each client, or the user anonymous, a role for its"
            + " subtree");
    digestUsers.forEach(user ->
        found.add(
            "ACLs have a digest of '"
                + user
                + "', and Lockstep has such a user: give both the same password"));
    long ofTarget = target.number("timeout_ms_max");
    long ofSource = ofTarget == 0 ? 0 : source.timeoutMillisMax();
    addIf(
        ofSource > ofTarget,
        "ZooKeeper grants session timeouts of "
            + ofSource
            + " ms, but Lockstep only "
            + ofTarget
            + " ms: raise --zookeeper-timeout-max");
  }

  private void addIf(boolean applies, String text) {
    if (applies) {
      found.add(text);
    }
  }
}
