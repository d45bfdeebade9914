package io.lockstep.cli.zookeeper;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.jute.Index;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetDataResponse;

/**
 * Reads a subtree of ZooKeeper and its ancestors once, each parent before its children. It keeps
 * only the lists of children that it is working on, as the bytes of their replies.
 */
final class TreeWalk {
  /** The walk holds only one list with more names than this at a time. */
  private static final int SHORT_LIST_MAX = 1_000;

  /** Receives the nodes. */
  interface Visitor {
    void found(SourceNode node) throws InterruptedException;

    /** The walk may not read a node, and so misses its subtree too. */
    void denied(String path);

    /** The node does not exist, or no longer. */
    void absent(String path);
  }

  private enum Read {
    ANCESTOR,
    NODE,
    CHILDREN
  }

  private record Pending(Read read, String path) {}

  private record Listing(String prefix, Index left, InputArchive names) {}

  private final Ensemble source;
  private final boolean opensAcls;
  private final Visitor visitor;
  private final Deque<Pending> pending = new ArrayDeque<>();
  private final Deque<Listing> listings = new ArrayDeque<>();
  private final Deque<String> largeParents = new ArrayDeque<>();
  private final AtomicLong nodes = new AtomicLong();
  private long fingerprint;

  /** With {@code opensAcls}, each node gets the open ACL in place of its own. */
  TreeWalk(Ensemble source, boolean opensAcls, Visitor visitor) {
    this.opensAcls = opensAcls;
    this.source = source;
    this.visitor = visitor;
  }

  /** The persistent nodes of the subtree that were found so far. Any thread may ask. */
  long nodes() {
    return nodes.get();
  }

  /** A hash of the persistent nodes, which does not depend on their order. */
  long fingerprint() {
    return fingerprint;
  }

  void run(String top) throws IOException, InterruptedException {
    for (int slash = 0; slash >= 0 && !top.equals("/"); slash = top.indexOf('/', slash + 1)) {
      request(Read.ANCESTOR, top.substring(0, Math.max(1, slash)));
      receive(pending.remove());
    }
    request(Read.NODE, top);
    while (!pending.isEmpty()) {
      receive(pending.remove());
      requestMore();
    }
  }

  private void requestMore() throws IOException {
    while (source.hasRoom() && !listings.isEmpty()) {
      Listing listing = listings.element();
      if (listing.left.done()) {
        listings.remove();
      } else {
        listing.left.incr();
        String path = listing.prefix + listing.names.readString("");
        if (!path.equals(SourceNode.SYSTEM)) {
          request(Read.NODE, path);
        }
      }
    }
    if (pending.isEmpty() && !largeParents.isEmpty()) {
      request(Read.CHILDREN, largeParents.pop());
    }
  }

  private void request(Read read, String path) throws IOException {
    pending.add(new Pending(read, path));
    if (read == Read.CHILDREN) {
      source.requestChildren(path);
    } else {
      source.requestNode(path);
    }
  }

  private void receive(Pending next) throws IOException, InterruptedException {
    Reply first = source.receive();
    Reply last = next.read == Read.CHILDREN ? first : source.receive();
    if (first.error() == Reply.NO_NODE || last.error() == Reply.NO_NODE) {
      visitor.absent(next.path);
    } else if (first.error() != Reply.OK || last.error() != Reply.OK) {
      visitor.denied(next.path);
    } else if (next.read == Read.CHILDREN) {
      Index left = first.body().startVector("");
      if (left != null) {
        listings.push(
            new Listing(next.path.equals("/") ? "/" : next.path + "/", left, first.body()));
      }
    } else {
      found(next, first.read(new GetDataResponse()), last.read(new GetACLResponse()).getAcl());
    }
  }

  private void found(Pending next, GetDataResponse content, List<ACL> acl)
      throws IOException, InterruptedException {
    Stat stat = content.getStat();
    SourceNode node =
        new SourceNode(
            next.path,
            content.getData(),
            opensAcls ? SourceNode.OPEN : acl,
            stat,
            next.read == Read.ANCESTOR);
    if (!node.isEphemeral()) {
      fingerprint += node.fingerprint();
      nodes.addAndGet(node.isAncestor() ? 0 : 1);
    }
    visitor.found(node);
    if (!node.isAncestor() && stat.getNumChildren() > SHORT_LIST_MAX) {
      largeParents.push(next.path);
    } else if (!node.isAncestor() && stat.getNumChildren() > 0) {
      request(Read.CHILDREN, next.path);
    }
  }
}
