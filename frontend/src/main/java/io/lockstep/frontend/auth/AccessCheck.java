package io.lockstep.frontend.auth;

import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Event;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The permissions that one request needs. Each check also requires that the client is known. */
public sealed interface AccessCheck {
  /** The first permission that the client does not have; null if it has all. */
  @Nullable Need missing(Authorization client);

  /** Passes each permission to {@code out}. */
  void forEachNeed(Consumer<Need> out);

  /** Whether these permissions are enforced regardless of the {@code AuthMode}. */
  default boolean isAlwaysEnforced() {
    return false;
  }

  /** The permission that the response names if the client lacks {@code missing}. */
  default Need reported(Need missing) {
    return missing;
  }

  /** No permission: every known client passes. */
  record ForAnyUser() implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      return null;
    }

    @Override
    public void forEachNeed(Consumer<Need> out) {}
  }

  /** A single permission. */
  record ForNeed(Need need) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      return client.allows(need) ? null : need;
    }

    @Override
    public void forEachNeed(Consumer<Need> out) {
      out.accept(need);
    }

    @Override
    public boolean isAlwaysEnforced() {
      return need instanceof Need.OnRange range && range.on() == ObjectKind.USER;
    }
  }

  /** The permission to read at least one object of a kind. The response shows only those. */
  record ForAnyName(ObjectKind on) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      return client.rights().allowsAny(on, Verb.READ, Permission.ALL_NAMES)
          ? null
          : Need.on(on, Verb.READ);
    }

    @Override
    public void forEachNeed(Consumer<Need> out) {
      out.accept(Need.on(on, Verb.READ));
    }
  }

  /** The permissions for a command. */
  record ForCommand(Command command, CommandTraits traits) implements AccessCheck {
    public ForCommand(Command command) {
      this(command, CommandTraits.of(command));
    }

    @Override
    public @Nullable Need missing(Authorization client) {
      return client.missing(command);
    }

    @Override
    public void forEachNeed(Consumer<Need> out) {
      Needs.of(command, out);
    }

    @Override
    public boolean isAlwaysEnforced() {
      return traits.isAlwaysEnforced();
    }
  }

  /**
   * The permissions for the keys of an undo or of its preview.
   *
   * @param events the events to undo
   */
  record ForUndo(List<Event> events, boolean writes) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      for (Event event : events) {
        if (event instanceof Event.OfKey change) {
          for (Verb verb : writes ? List.of(Verb.READ, Verb.WRITE) : List.of(Verb.READ)) {
            Need need = Need.onKey(verb, change.key());
            if (!client.allows(need)) {
              return need;
            }
          }
        }
      }
      return null;
    }

    /** Names each key once. */
    @Override
    public void forEachNeed(Consumer<Need> out) {
      for (Event event : events) {
        if (event instanceof Event.OfKey change) {
          out.accept(Need.onKey(writes ? Verb.WRITE : Verb.READ, change.key()));
        }
      }
    }
  }

  /** Write permission for all locks of a ticket. */
  record ForTicket(List<LockName> locks) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      for (LockName lock : locks) {
        Need need = Need.onLock(Verb.WRITE, lock);
        if (!client.allows(need)) {
          return need;
        }
      }
      return null;
    }

    @Override
    public void forEachNeed(Consumer<Need> out) {
      locks.forEach(lock -> out.accept(Need.onLock(Verb.WRITE, lock)));
    }

    /** Names no lock, because the client may not see the other locks of the ticket. */
    @Override
    public Need reported(Need missing) {
      return Need.on(ObjectKind.LOCK, Verb.WRITE);
    }
  }
}
