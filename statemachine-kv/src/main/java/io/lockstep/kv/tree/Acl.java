package io.lockstep.kv.tree;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The valid ACL of a node. Immutable. Children do not inherit it. */
public final class Acl {
  private static final Comparator<AclEntry> BY_IDENTITY =
      Comparator.comparing((AclEntry entry) -> entry.identity().id())
          .thenComparing(entry -> entry.identity().scheme());

  /** Everyone may do everything. */
  public static final Acl OPEN = new Acl(List.of(new AclEntry(AclEntry.ALL, Identity.ANYONE)));

  static final Acl READ_ONLY = new Acl(List.of(new AclEntry(AclEntry.READ, Identity.ANYONE)));

  private static final long ENTRY_BYTES = 120;

  /** A name without a realm, or {@code name/host@REALM} with an optional host. */
  private static final Pattern SASL_NAME = Pattern.compile("[^@]*|[^/@]*(/[^/@]*)?@[^/@]*");

  /** The work to parse the address of a client. */
  private static final int ADDRESS_VISITS = 10;

  private final List<AclEntry> entries;

  private final int rightsOfAnyone;

  /** One entry for each digest and subject, with all its rights, sorted for a binary search. */
  private final List<AclEntry> proved;

  /** The networks of the entries with the scheme {@code ip}, so that no check parses them. */
  private final List<Network> networks;

  private final long weightBytes;
  private final int surchargeBytes;
  private final long digest;

  private record Network(int rights, IpRange range) {}

  private Acl(List<AclEntry> entries) {
    this.entries = List.copyOf(entries);
    List<Network> parsed = new ArrayList<>();
    Digest hash = new Digest(entries.size());
    long bytes = 0;
    long surcharge = 0;
    int ofAnyone = 0;
    for (AclEntry entry : entries) {
      Identity named = entry.identity();
      ofAnyone |= named.equals(Identity.ANYONE) ? entry.rights() : 0;
      IpRange range = named.scheme().equals(Identity.IP) ? IpRange.parse(named.id()) : null;
      if (range != null) {
        parsed.add(new Network(entry.rights(), range));
      }
      hash.add(entry.rights()).add(named.scheme()).add(named.id());
      bytes += ENTRY_BYTES + named.id().length();
      surcharge += Surcharge.of(named.id());
    }
    rightsOfAnyone = ofAnyone;
    proved = provedOf(this.entries);
    networks = List.copyOf(parsed);
    weightBytes = bytes;
    surchargeBytes = (int) surcharge;
    digest = hash.value();
  }

  private static List<AclEntry> provedOf(List<AclEntry> entries) {
    List<AclEntry> merged = new ArrayList<>();
    for (AclEntry entry :
        entries.stream().filter(one -> isProved(one.identity())).sorted(BY_IDENTITY).toList()) {
      boolean repeats = !merged.isEmpty() && merged.getLast().identity().equals(entry.identity());
      merged.add(
          repeats
              ? new AclEntry(merged.removeLast().rights() | entry.rights(), entry.identity())
              : entry);
    }
    // Most ACLs need no second list.
    return merged.equals(entries) ? entries : List.copyOf(merged);
  }

  /** The ACL with these entries, which must be valid. */
  static Acl of(List<AclEntry> entries) {
    return entries.equals(OPEN.entries) ? OPEN : new Acl(entries);
  }

  /**
   * The ACL that a client asks for; null if it is invalid. As in ZooKeeper, repeated entries are
   * dropped first, and then each entry with the scheme {@code auth} becomes one entry for each
   * identity that the client has proved.
   */
  public static @Nullable Acl requested(
      List<AclEntry> entries, List<Identity> identities, int level, WorkMeter meter) {
    if (entries.equals(OPEN.entries)) {
      return OPEN;
    }
    if (entries.isEmpty() || entries.size() > TreeLimits.ACL_ENTRIES_MAX) {
      return null;
    }
    List<AclEntry> result = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      AclEntry entry = entries.get(i);
      meter.visit(i + 1L);
      if (entries.indexOf(entry) < i) {
        continue;
      }
      List<Identity> named =
          entry.identity().scheme().equals(Identity.AUTH)
              ? ofSchemeAuth(identities).stream().filter(one -> isServed(one, level)).toList()
              : isValid(entry.identity(), level) ? List.of(entry.identity()) : List.of();
      if (named.isEmpty() || result.size() + named.size() > TreeLimits.ACL_ENTRIES_MAX) {
        return null;
      }
      for (Identity identity : named) {
        // The hash and the sort read each character, and each snapshot copies it for each node.
        meter.visit(10L + identity.id().length() / 8);
        result.add(new AclEntry(entry.rights(), identity));
      }
    }
    return of(result);
  }

  /** The identity of a user replaces the digest of its secret, which no ACL should spread. */
  private static List<Identity> ofSchemeAuth(List<Identity> identities) {
    Identity user =
        identities.stream()
            .filter(Identity::isOfUser)
            .findFirst()
            .map(Identity::withoutDigest)
            .orElse(null);
    return identities.stream()
        .filter(one -> isProved(one) && (one.isOfUser() || !one.withoutDigest().equals(user)))
        .toList();
  }

  /** The ACL with exactly these entries, as a node has had it; null if no node can have it. */
  public static @Nullable Acl stored(List<AclEntry> entries, int level, WorkMeter meter) {
    if (entries.isEmpty() || entries.size() > TreeLimits.ACL_ENTRIES_MAX) {
      return null;
    }
    for (AclEntry entry : entries) {
      meter.visit(10L + entry.identity().id().length() / 8);
      // The identities that have replaced the scheme auth can have any form.
      Identity named = entry.identity();
      if (!(isProved(named) && isServed(named, level) ? fits(named.id()) : isValid(named, level))) {
        return null;
      }
    }
    return of(entries);
  }

  private static boolean fits(String id) {
    return Bytes.utf8(id).length() <= TreeLimits.ID_BYTES_MAX;
  }

  private static boolean isProved(Identity identity) {
    return identity.scheme().equals(Identity.DIGEST)
        || identity.scheme().equals(Identity.X509)
        || identity.scheme().equals(Identity.SASL);
  }

  private static boolean isServed(Identity identity, int level) {
    return level >= Level.SIXTH || !identity.scheme().equals(Identity.SASL);
  }

  private static boolean isValid(Identity identity, int level) {
    String id = identity.id();
    return fits(id)
        && switch (identity.scheme()) {
          case Identity.WORLD -> identity.equals(Identity.ANYONE);
          case Identity.DIGEST -> hasTwoParts(id);
          case Identity.IP -> IpRange.parse(id) != null;
          case Identity.X509 -> SubjectNames.isValid(id);
          case Identity.SASL -> isServed(identity, level) && SASL_NAME.matcher(id).matches();
          default -> false;
        };
  }

  /** ZooKeeper ignores colons at the end. */
  private static boolean hasTwoParts(String id) {
    int end = id.length();
    while (end > 0 && id.charAt(end - 1) == ':') {
      end--;
    }
    int colon = id.indexOf(':');
    return colon >= 0 && colon == id.lastIndexOf(':', end - 1);
  }

  public List<AclEntry> entries() {
    return entries;
  }

  /** Whether a client with these identities has at least one of {@code rights}. */
  public boolean allows(int rights, List<Identity> identities) {
    if ((rightsOfAnyone & rights) != 0) {
      return true;
    }
    for (Identity identity : identities) {
      if (isProved(identity) ? allowsProved(rights, identity) : allowsAddress(rights, identity)) {
        return true;
      }
    }
    return false;
  }

  /** The most work that {@link #allows} can take, as items for {@link WorkMeter#visit}. */
  public int visitsOfCheck(List<Identity> identities) {
    if (proved.isEmpty() && networks.isEmpty()) {
      return 0;
    }
    int comparisons = Integer.SIZE - Integer.numberOfLeadingZeros(proved.size());
    int visits = 0;
    for (Identity identity : identities) {
      // A comparison of two long ids can read all their characters.
      visits +=
          isProved(identity)
              ? 1 + comparisons * (1 + identity.id().length() / 64)
              : networks.isEmpty() ? 1 : ADDRESS_VISITS + networks.size();
    }
    return visits;
  }

  private boolean allowsProved(int rights, Identity identity) {
    int position = Collections.binarySearch(proved, new AclEntry(0, identity), BY_IDENTITY);
    return position >= 0 && (proved.get(position).rights() & rights) != 0;
  }

  private boolean allowsAddress(int rights, Identity identity) {
    boolean isCompared = !networks.isEmpty() && identity.scheme().equals(Identity.IP);
    IpRange address = isCompared ? IpRange.ofClient(identity.id()) : null;
    return address != null
        && networks.stream()
            .anyMatch(one -> (one.rights & rights) != 0 && one.range.contains(address));
  }

  /** The size that counts against the quota; 0 for {@link #OPEN}, which all nodes share. */
  public long weightBytes() {
    return equals(OPEN) ? 0 : weightBytes;
  }

  long surchargeBytes() {
    return surchargeBytes;
  }

  public long digest() {
    return digest;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Acl acl && digest == acl.digest && entries.equals(acl.entries);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest);
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
