package io.lockstep.client;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The access that a role gives to objects of one kind.
 *
 * @param kind the kind of the objects
 * @param scope their names. Leases, the cluster, backups and users need {@link Scope.All}
 * @param verbs the allowed actions, at least one
 */
public record Permission(Kind kind, Scope scope, Set<Verb> verbs) {
  /** The kinds of objects. */
  public enum Kind {
    KEY,
    LOCK,
    SEMAPHORE,
    ELECTION,
    SEQUENCE,
    WORKER,
    FENCE,
    LATCH,
    ONCE,
    LEASE,
    CLUSTER,
    BACKUP,
    USER,
    SHARD,
    /** The nodes of ZooKeeper's tree. The prefix {@code /app/} covers {@code /app} and below. */
    TREE
  }

  /** The actions on an object. */
  public enum Verb {
    READ,
    WRITE,
    ADMIN
  }

  /** The names that a permission covers. */
  public sealed interface Scope {
    /** All names. */
    record All() implements Scope {}

    /**
     * One name.
     *
     * @param name the name
     */
    record Name(Bytes name) implements Scope {}

    /**
     * The names with a prefix.
     *
     * @param prefix the prefix
     */
    record Prefix(Bytes prefix) implements Scope {}

    /**
     * A range of names.
     *
     * @param from the first name
     * @param to the first name after the range; empty if the range has no end
     */
    record Range(Bytes from, Optional<Bytes> to) implements Scope {}
  }

  /** Copies the verbs. Throws IllegalArgumentException if there is none. */
  public Permission {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(scope, "scope");
    if (verbs.isEmpty()) {
      throw new IllegalArgumentException("The permission has no verb. Give at least one.");
    }
    verbs = Collections.unmodifiableSet(EnumSet.copyOf(verbs));
  }

  /** Returns a permission for all objects of a kind. */
  public static Permission onAll(Kind kind, Verb verb, Verb... more) {
    return new Permission(kind, new Scope.All(), EnumSet.of(verb, more));
  }

  /** Returns a permission for one object. */
  public static Permission onName(Kind kind, String name, Verb verb, Verb... more) {
    return new Permission(kind, new Scope.Name(Bytes.of(name)), EnumSet.of(verb, more));
  }

  /** Returns a permission for the objects whose names have a prefix. */
  public static Permission onPrefix(Kind kind, String prefix, Verb verb, Verb... more) {
    return new Permission(kind, new Scope.Prefix(Bytes.of(prefix)), EnumSet.of(verb, more));
  }
}
