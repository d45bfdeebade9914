package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.tree.PartialRequests;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Collects the parts of a request that is too large for one entry. */
final class RequestParts {
  private RequestParts() {}

  /** Keeps a part that does not complete its request. */
  static Result add(Draft draft, AddPart part) {
    draft.meter.change(1);
    PartialRequests added = part.isLast() ? null : draft.tree.partials().with(part, draft.now);
    if (added != null) {
      draft.tree = draft.tree.with(added);
    }
    return new TreeResult.PartAdded(added != null);
  }

  /** The request whose last part {@code carrier} has; null for none. Throws if it is malformed. */
  static @Nullable Request completedBy(Draft draft, Request carrier) {
    Bytes whole =
        carrier.command() instanceof AddPart part && carrier.principal().equals(Principal.NODES)
            ? draft.tree.partials().joinedWith(part)
            : null;
    if (whole == null) {
      return null;
    }
    draft.meter.bytes(whole.length());
    return RequestCodec.decode(whole).proposedAt(carrier.wallMillis());
  }

  static void remove(Draft draft, AddPart last) {
    draft.tree = draft.tree.with(draft.tree.partials().without(last.id()));
  }

  /** Drops the parts whose sender has given up or died. */
  static void removeIdle(Draft draft) {
    if (!draft.tree.partials().isEmpty()) {
      draft.tree = draft.tree.with(draft.tree.partials().withoutIdle(draft.now));
    }
  }
}
