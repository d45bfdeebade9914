package io.lockstep.ops.config;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.journal.FileSegmentStore;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.journal.chronicle.ChronicleSegmentStore;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.storage.Disk;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The options of a node, as {@code lockstep node --help} describes them.
 *
 * @param id the name of this node
 * @param data its data directory
 * @param client the address on which it answers clients
 * @param peer the address on which it listens for peers
 * @param cluster the initial members (founders), and the addresses that <em>this</em> node uses to
 *     reach them; may be empty for a node that joins or has joined
 * @param journal the implementation of the log
 * @param segmentMebibytes the size of a log segment
 * @param snapshotEntries the number of log entries after which a snapshot is due
 * @param timing heartbeat interval and election timeouts, the same on all nodes
 * @param quotaBytes the largest allowed size of the state; used only at the first start of the
 *     cluster
 * @param initialAuthMode the mode of permissions; used only at the first start of the cluster
 * @param join the cluster to join; null for none. A founder joins only if the cluster exists
 *     already and does not list the founder's data directory.
 * @param advertised the URL for clients, if it differs from {@code client}; else null
 * @param clients limits and rules for clients
 * @param peerAdvertised the address for other members, if it differs from {@code peer}; else null
 * @param abandoned the cluster whose data the operator gives up; null for none
 * @param audit the file of the audit log; null for none
 * @param issuer the external issuer of user tokens; null for none
 * @param tls the certificates; null for a node without TLS, whose peers are on the same machine
 * @param zone the zone of the machine; empty for none
 * @param stallThreshold the CPU time above which a turn of a shared thread is a stall
 * @param holdsLevel whether this node forbids that the leader raises the level by itself
 */
public record NodeConfig(
    NodeId id,
    Path data,
    Address client,
    PeerAddress peer,
    SortedMap<NodeId, PeerAddress> cluster,
    Journal journal,
    int segmentMebibytes,
    long snapshotEntries,
    Timing timing,
    long quotaBytes,
    AuthMode initialAuthMode,
    @Nullable Join join,
    @Nullable URI advertised,
    ClientRules clients,
    @Nullable PeerAddress peerAdvertised,
    @Nullable ClusterId abandoned,
    @Nullable TlsFolders tls,
    @Nullable Path audit,
    @Nullable TokenIssuer issuer,
    String zone,
    Duration stallThreshold,
    boolean holdsLevel) {
  /** The default of {@code --stall-threshold}. */
  public static final Duration STALL_THRESHOLD = Duration.ofSeconds(1);

  private static final int FOUNDERS_MAX = 7;
  private static final int SEGMENT_MEBIBYTES_MIN = 12;

  /** A node with a quota of 64 MiB, small log segments, and defaults for all other options. */
  public static NodeConfig small(
      NodeId id,
      Path data,
      Address client,
      PeerAddress peer,
      SortedMap<NodeId, PeerAddress> cluster,
      Journal journal,
      @Nullable Join join,
      @Nullable TlsFolders tls) {
    return new NodeConfig(
        id,
        data,
        client,
        peer,
        cluster,
        journal,
        SEGMENT_MEBIBYTES_MIN,
        /* snapshotEntries= */ 50_000,
        Timing.LAN,
        /* quotaBytes= */ 64 << 20,
        AuthMode.TRUST_LOOPBACK,
        join,
        /* advertised= */ null,
        ClientRules.DEFAULT,
        /* peerAdvertised= */ null,
        /* abandoned= */ null,
        tls,
        /* audit= */ null,
        /* issuer= */ null,
        /* zone= */ "",
        STALL_THRESHOLD,
        /* holdsLevel= */ false);
  }

  /**
   * The cluster to join.
   *
   * @param url the client address of a member
   * @param observer whether to stay an observer, which never votes
   * @param replaces the voter that this node replaces; null for none
   * @param tokenFile the file with the token that permits the join; null for none
   */
  public record Join(
      URI url, boolean observer, @Nullable NodeId replaces, @Nullable Path tokenFile) {
    /** A join without a token. */
    public Join(URI url, boolean observer, @Nullable NodeId replaces) {
      this(url, observer, replaces, null);
    }

    public Join {
      if (!HttpUrl.isValid(url)) {
        throw new IllegalArgumentException("--join is a URL such as http://127.0.0.1:8400");
      }
      if (observer && replaces != null) {
        throw new IllegalArgumentException(
            "an observer replaces no voter: use --replace without --join-as observer");
      }
      url = withoutSlash(url);
    }
  }

  /** The implementations of the log. */
  public enum Journal {
    CHRONICLE,
    FILE;

    /** Parses the value of {@code --journal}. */
    public static Journal named(String name) {
      return switch (name.toLowerCase(Locale.ROOT)) {
        case "chronicle" -> CHRONICLE;
        case "file" -> FILE;
        default ->
            throw new IllegalArgumentException(
                "--journal is chronicle or file, not '" + name + "'");
      };
    }

    /** Opens the log in this folder. */
    public SegmentStore open(Path log, Disk disk) {
      return switch (this) {
        case CHRONICLE -> new ChronicleSegmentStore(log, disk);
        case FILE -> new FileSegmentStore(log, disk);
      };
    }
  }

  /** Presets for the heartbeat interval and the election timeout. */
  public enum Timing {
    /** Heartbeat 100 ms, election timeout 500 to 1,000 ms: for members in one data center. */
    LAN,
    /** Heartbeat 500 ms, election timeout 3 to 6 s: for members in different regions. */
    WAN
  }

  public NodeConfig {
    cluster = Collections.unmodifiableSortedMap(new TreeMap<>(cluster));
    if (!cluster.isEmpty() && !cluster.containsKey(id) && join == null) {
      throw new IllegalArgumentException(
          "--id "
              + id
              + " is not one of the nodes of --cluster: "
              + cluster.keySet()
              + ". A node that joins them also needs --join");
    }
    if (client.accepts(peer.host(), peer.port())) {
      throw new IllegalArgumentException(
          "--client " + client + " and --peer " + peer + " use the same port: change one of them");
    }
    checkPorts(clients, client, peer);
    if (new TreeSet<>(addresses(cluster)).size() < cluster.size()) {
      throw new IllegalArgumentException("--cluster lists an address twice: " + addresses(cluster));
    }
    if (tls == null) {
      peer.requireLoopback();
      cluster.values().forEach(PeerAddress::requireLoopback);
      if (peerAdvertised != null) {
        peerAdvertised.requireLoopback();
      }
    }
    PeerAddress announced =
        peerAdvertised != null ? peerAdvertised : cluster.getOrDefault(id, peer);
    if (announced.isWildcard()) {
      throw new IllegalArgumentException(
          "--peer "
              + peer
              + " listens on all addresses: set --peer-address to the address at which the other"
              + " members reach this node");
    }
    if (advertised != null) {
      advertised = checked(advertised);
    }
    if (segmentMebibytes < SEGMENT_MEBIBYTES_MIN || segmentMebibytes > 1_024) {
      throw new IllegalArgumentException(
          "--segment-mib is between 12 and 1024, not " + segmentMebibytes);
    }
    if (snapshotEntries < 100) {
      throw new IllegalArgumentException(
          "--snapshot-entries is at least 100, not " + snapshotEntries);
    }
  }

  private static void checkPorts(ClientRules clients, Address client, PeerAddress peer) {
    SortedMap<String, Address> taken =
        new TreeMap<>(Map.of("client", client, "peer", new Address(peer.host(), peer.port())));
    for (Map.Entry<String, Address> own : clients.furtherPorts().entrySet()) {
      taken.forEach((option, address) -> {
        if (own.getValue().overlaps(address)) {
          throw new IllegalArgumentException(
              "--%s %s and --%s %s use the same port: change one of them"
                  .formatted(own.getKey(), own.getValue(), option, address));
        }
      });
      taken.put(own.getKey(), own.getValue());
    }
  }

  private static List<String> addresses(SortedMap<NodeId, PeerAddress> cluster) {
    return cluster.values().stream().map(PeerAddress::toString).toList();
  }

  private static URI checked(URI url) {
    if (!HttpUrl.isValid(url) || url.toString().length() > MemberInfo.TEXT_MAX) {
      throw new IllegalArgumentException(
          "--client-url is a URL such as http://10.0.0.7:8400, of at most "
              + MemberInfo.TEXT_MAX
              + " characters");
    }
    return withoutSlash(url);
  }

  private static URI withoutSlash(URI url) {
    String text = url.toString();
    return text.endsWith("/") ? URI.create(text.substring(0, text.length() - 1)) : url;
  }

  /**
   * The URL for clients that this node announces to the other members. It is empty if the node
   * listens on all addresses and {@code --client-url} is missing.
   */
  public String clientUrl() {
    if (advertised != null) {
      return advertised.toString();
    }
    return client.isWildcard() ? "" : (tls == null ? "http://" : "https://") + client;
  }

  /** Whether {@code --cluster} lists this node, so that it takes part in forming the cluster. */
  public boolean isFounder() {
    return cluster.containsKey(id);
  }

  /**
   * Throws unless {@code cluster} is empty or lists 1, 3, 5 or 7 nodes. This rule is only for a new
   * cluster: a member of an existing cluster may list any number of nodes.
   */
  public void checkFounders() {
    if (!cluster.isEmpty() && (cluster.size() > FOUNDERS_MAX || cluster.size() % 2 == 0)) {
      throw new IllegalArgumentException(
          "a new cluster has 1, 3, 5 or 7 nodes, but --cluster lists "
              + cluster.size()
              + ": "
              + cluster.keySet());
    }
  }

  /** The address that this node announces to the other members. */
  public PeerAddress peerAddress() {
    return peerAdvertised != null ? peerAdvertised : cluster.getOrDefault(id, peer);
  }

  /** Parses {@code n1=host:port,n2=host:port,...}. */
  public static SortedMap<NodeId, PeerAddress> parseCluster(String text) {
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(
            "--cluster is id=host:port,id=host:port,..., and '" + part + "' is not of that form");
      }
      NodeId id = new NodeId(part.substring(0, equals).trim());
      if (cluster.put(id, PeerAddress.parse(part.substring(equals + 1).trim())) != null) {
        throw new IllegalArgumentException("--cluster lists " + id + " twice");
      }
    }
    return cluster;
  }
}
