package io.lockstep.kv.member;

import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The public keys that verify signed grants. Each node signs with one key at most. When a node
 * stops using a key, the key stays in the table until every grant signed with it is certain to have
 * ended. Immutable, of bounded size.
 *
 * @param keys sorted by node, then by key
 */
public record PublicKeyTable(List<MemberPublicKey> keys) {
  private static final Comparator<MemberPublicKey> ORDER =
      Comparator.comparing(MemberPublicKey::node).thenComparing(MemberPublicKey::bytes);

  /** No keys. */
  public static final PublicKeyTable EMPTY = new PublicKeyTable(List.of());

  /** The maximum number of keys per node. */
  public static final int KEYS_OF_NODE_MAX = 4;

  /** The maximum number of keys in the table. */
  public static final int KEYS_MAX = KEYS_OF_NODE_MAX * MemberTable.MEMBERS_MAX;

  public PublicKeyTable {
    keys = keys.stream().sorted(ORDER).toList();
  }

  /** The current signing key of {@code node}; null if it has none. */
  public @Nullable MemberPublicKey inUse(NodeId node) {
    for (MemberPublicKey key : keys) {
      if (key.inUse() && key.node().equals(node)) {
        return key;
      }
    }
    return null;
  }

  /** Whether this key can be added or is known already. */
  boolean hasRoomFor(NodeId node, Bytes bytes) {
    int keysOfNode = 0;
    for (MemberPublicKey key : keys) {
      if (key.node().equals(node)) {
        if (key.bytes().equals(bytes)) {
          return true;
        }
        keysOfNode++;
      }
    }
    return keysOfNode < KEYS_OF_NODE_MAX && keys.size() < KEYS_MAX;
  }

  /**
   * Returns this table with {@code bytes} as the signing key of {@code node}, starting at {@code
   * nowMillis}. The previous key of the node stays until {@code untilMillis}. {@link #hasRoomFor}
   * must be true for the new key.
   */
  PublicKeyTable with(NodeId node, Bytes bytes, long nowMillis, long untilMillis) {
    List<MemberPublicKey> all = new ArrayList<>();
    for (MemberPublicKey key : keys) {
      boolean sameNode = key.node().equals(node);
      if (!sameNode || !key.bytes().equals(bytes)) {
        all.add(sameNode ? key.until(untilMillis) : key);
      }
    }
    all.add(new MemberPublicKey(node, bytes, nowMillis, MemberPublicKey.IN_USE));
    return new PublicKeyTable(all);
  }

  /**
   * Returns this table after a membership change: the keys of nodes that are no longer members stay
   * until {@code untilMillis}.
   */
  PublicKeyTable afterChange(Predicate<NodeId> isMember, long untilMillis) {
    return new PublicKeyTable(
        keys.stream()
            .map(key -> isMember.test(key.node()) ? key : key.until(untilMillis))
            .toList());
  }

  /** Returns this table without the keys that have expired at {@code nowMillis}. */
  PublicKeyTable withoutExpired(long nowMillis) {
    return new PublicKeyTable(keys.stream().filter(key -> key.untilMillis() >= nowMillis).toList());
  }

  /** The cluster time after which the first key expires; {@link Long#MAX_VALUE} if none expires. */
  public long firstDueMillis() {
    long first = Long.MAX_VALUE;
    // Each entry asks this, so the loop allocates no iterator.
    for (int i = 0; i < keys.size(); i++) {
      first = Math.min(first, keys.get(i).untilMillis());
    }
    return first;
  }

  void addTo(Digest digest) {
    for (MemberPublicKey key : keys) {
      digest.add(key.node().text()).add(key.bytes()).add(key.sinceMillis()).add(key.untilMillis());
    }
  }
}
