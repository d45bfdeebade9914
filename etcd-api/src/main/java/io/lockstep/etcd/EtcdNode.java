package io.lockstep.etcd;

import io.lockstep.etcd.proto.ResponseHeader;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * Gives the handlers of the etcd API access to this node. Also computes the numeric cluster id and
 * member ids that etcd clients expect.
 */
final class EtcdNode {
  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final LargeResponseLimit largeResponses;
  private volatile long clusterId;
  private volatile long selfId;

  EtcdNode(Coordinator coordinator, ClusterDirectory directory, LargeResponseLimit largeResponses) {
    this.largeResponses = largeResponses;
    this.coordinator = coordinator;
    this.directory = directory;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  ClusterDirectory directory() {
    return directory;
  }

  LargeResponseLimit largeResponses() {
    return largeResponses;
  }

  /** The id of the cluster, which never changes; 0 until the cluster has finished bootstrapping. */
  long clusterId() {
    long known = clusterId;
    if (known == 0) {
      String text = directory.clusterId();
      if (text != null) {
        known = idOf("cluster " + text);
        clusterId = known;
      }
    }
    return known;
  }

  /** The id of a member, computed from its name. */
  long memberId(NodeId id) {
    return idOf("member " + clusterId() + " " + id.text());
  }

  /** The id of this node; cached as soon as the cluster's id is known. */
  private long selfId() {
    long known = selfId;
    if (known == 0) {
      boolean clusterIdKnown = clusterId() != 0;
      known = memberId(coordinator.self());
      selfId = clusterIdKnown ? known : 0;
    }
    return known;
  }

  /** The member with this id; null if there is none. */
  @Nullable NodeId member(long number) {
    for (NodeId id : coordinator.status().membership().members()) {
      if (memberId(id) == number) {
        return id;
      }
    }
    return null;
  }

  /** The header of a response. */
  ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId())
        .setMemberId(selfId())
        .setRevision(revision)
        .setRaftTerm(coordinator.status().term())
        .build();
  }

  private static long idOf(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      // The id must be positive: some clients parse it as a signed number, and 0 means "no id".
      return ByteBuffer.wrap(hash).getLong() & Long.MAX_VALUE | 1;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
