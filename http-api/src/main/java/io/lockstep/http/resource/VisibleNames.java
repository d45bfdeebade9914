package io.lockstep.http.resource;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Decides which names a report shows to a client.
 *
 * @param rights null if the client may see all
 */
public record VisibleNames(@Nullable Rights rights) {
  public static VisibleNames of(Exchange exchange, KvView view) {
    Authorization reader = exchange.access().reader(view);
    return new VisibleNames(reader == null ? null : reader.rights());
  }

  public boolean mayRead(ObjectKind kind, Bytes name) {
    return rights == null || rights.allows(kind, Verb.READ, name);
  }

  /** The least name from {@code from} on that the client may read; null for none. */
  public @Nullable Bytes firstReadable(ObjectKind kind, Bytes from) {
    return rights == null ? from : rights.firstAllowed(kind, Verb.READ, from);
  }

  public boolean mayRead(LockName name) {
    return mayRead(ObjectKind.of(name.kind()), name.text());
  }

  public boolean mayTake(LockName name) {
    return rights == null || rights.allows(ObjectKind.of(name.kind()), Verb.WRITE, name.text());
  }
}
