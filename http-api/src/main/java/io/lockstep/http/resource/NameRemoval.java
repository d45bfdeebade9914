package io.lockstep.http.resource;

import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Function;

/**
 * Serves DELETE requests for latches, groups, worker id pools and names under {@code /v1/once}.
 * Deleting a name under {@code /v1/once} discards its record of completed periods.
 */
public final class NameRemoval {
  private NameRemoval() {}

  /** Submits the command that removes the object that the path names. */
  public static void serve(
      Exchange exchange, Mutations mutations, Function<Bytes, Command> command) {
    Bytes name = Keys.nameOf(exchange);
    exchange.refuseBody();
    exchange.query().finish();
    mutations.submit(exchange, command.apply(name), Bytes.EMPTY, NameRemoval::removed);
  }

  private static void removed(Exchange exchange, AppliedResult applied, Result.Success result) {
    exchange.answer(200, applied.revision(), exchange.json().begin().field("deleted", 1).end());
  }
}
