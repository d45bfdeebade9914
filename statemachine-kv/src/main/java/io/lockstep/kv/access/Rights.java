package io.lockstep.kv.access;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All permissions of one client, prepared for quick checks. Immutable. */
public final class Rights {
  /** The rights of a client that is not known. */
  static final Rights NONE = new Rights(new EnumMap<>(ObjectKind.class), false, 0);

  /** All permissions. */
  static final Rights ALL = new Rights(new EnumMap<>(ObjectKind.class), true, 0);

  private final Map<ObjectKind, Map<Verb, NameRanges>> names;
  private final boolean unlimited;
  private final int permissionCount;

  private Rights(
      Map<ObjectKind, Map<Verb, NameRanges>> names, boolean unlimited, int permissionCount) {
    this.names = names;
    this.unlimited = unlimited;
    this.permissionCount = permissionCount;
  }

  static Rights of(List<Permission> permissions) {
    Map<ObjectKind, Map<Verb, NameRanges>> names = new EnumMap<>(ObjectKind.class);
    for (ObjectKind kind : ObjectKind.values()) {
      Map<Verb, NameRanges> byVerb = new EnumMap<>(Verb.class);
      for (Verb verb : Verb.values()) {
        List<KeyRange> ranges =
            permissions.stream()
                .filter(permission -> permission.on() == kind && gives(permission, verb))
                .map(Permission::names)
                .toList();
        byVerb.put(verb, NameRanges.union(ranges));
      }
      names.put(kind, byVerb);
    }
    return new Rights(names, false, permissions.size());
  }

  /**
   * Whether a permission gives {@code verb}. Write permission on a lock, a latch or another named
   * object implies read permission, because using the object reveals its state. Write permission on
   * a key or on a node of the tree does not.
   */
  private static boolean gives(Permission permission, Verb verb) {
    ObjectKind on = permission.on();
    boolean writeShowsState = on.isNamed() && on != ObjectKind.KEY && on != ObjectKind.TREE;
    return permission.allows(verb) || verb == Verb.READ && writeShowsState && permission.write();
  }

  /**
   * Whether the user of the client exists and its token is valid. This can be true even if the
   * client has no permissions.
   */
  public boolean isKnown() {
    return this != NONE;
  }

  /** The number of permissions from which these rights were computed. */
  public int permissionCount() {
    return permissionCount;
  }

  /** Whether everything is allowed. */
  public boolean isUnlimited() {
    return unlimited;
  }

  /** Whether the client has no permission to write or to administrate any object. */
  public boolean isReadOnly() {
    for (ObjectKind kind : names.keySet()) {
      if (!ranges(kind, Verb.WRITE).isEmpty() || !ranges(kind, Verb.ADMIN).isEmpty()) {
        return false;
      }
    }
    return !unlimited;
  }

  /** Whether {@code verb} is allowed for the object with this name. */
  public boolean allows(ObjectKind on, Verb verb, Bytes name) {
    return unlimited || ranges(on, verb).contains(name);
  }

  /** Whether {@code verb} is allowed for every name in the range, including unused names. */
  public boolean allowsAll(ObjectKind on, Verb verb, KeyRange range) {
    return unlimited || ranges(on, verb).containsAll(range);
  }

  /** Whether {@code verb} is allowed for at least one name in a range that is not empty. */
  public boolean allowsAny(ObjectKind on, Verb verb, KeyRange range) {
    return unlimited || ranges(on, verb).intersects(range);
  }

  /**
   * The largest range around {@code name} in which {@code verb} is allowed for every name; null if
   * it is not allowed for {@code name}.
   */
  public @Nullable KeyRange allowedRange(ObjectKind on, Verb verb, Bytes name) {
    return unlimited ? Permission.ALL_NAMES : ranges(on, verb).rangeOf(name);
  }

  /** The least name from {@code from} on for which {@code verb} is allowed; null for none. */
  public @Nullable Bytes firstAllowed(ObjectKind on, Verb verb, Bytes from) {
    KeyRange range = unlimited ? Permission.ALL_NAMES : ranges(on, verb).firstEndingAfter(from);
    if (range == null) {
      return null;
    }
    return range.contains(from) ? from : range.from();
  }

  /** The ranges in which {@code verb} is allowed, in ascending order. */
  public List<KeyRange> allowedRanges(ObjectKind on, Verb verb) {
    return unlimited ? List.of(Permission.ALL_NAMES) : ranges(on, verb).list();
  }

  /** Counts the names in {@code map} for which {@code verb} is allowed. */
  public int countAllowed(ObjectKind on, Verb verb, OrderedMap<Bytes, ?> map) {
    return unlimited ? map.size() : ranges(on, verb).count(map);
  }

  private NameRanges ranges(ObjectKind on, Verb verb) {
    @Nullable Map<Verb, NameRanges> byVerb = names.get(on);
    return byVerb == null ? NameRanges.NONE : byVerb.getOrDefault(verb, NameRanges.NONE);
  }
}
