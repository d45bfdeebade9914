package io.lockstep.http.server;

import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import org.jspecify.annotations.Nullable;

/** The permissions that one request needs. */
sealed interface AccessCheck {
  /** The first permission that the client does not have; null if it has all. */
  @Nullable Need missing(Authorization client);

  /** Whether these permissions are enforced regardless of the {@code AuthMode}. */
  boolean isAlwaysEnforced();

  /** A single permission. */
  record ForNeed(Need need) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      return client.allows(need) ? null : need;
    }

    @Override
    public boolean isAlwaysEnforced() {
      return need instanceof Need.OnRange range && range.on() == ObjectKind.USER;
    }
  }

  /** The permissions for a command. */
  record ForCommand(Command command) implements AccessCheck {
    @Override
    public @Nullable Need missing(Authorization client) {
      return client.missing(command);
    }

    @Override
    public boolean isAlwaysEnforced() {
      return command instanceof Command.ChangeAccess;
    }
  }
}
