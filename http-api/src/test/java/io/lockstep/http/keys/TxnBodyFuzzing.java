package io.lockstep.http.keys;

import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** The fuzz target for the body of {@code POST /v1/txn}. */
public final class TxnBodyFuzzing {
  private TxnBodyFuzzing() {}

  public static void check(byte[] input) {
    Transaction transaction =
        Parsing.attempt(
            input,
            ProblemException.class,
            () -> TxnBody.parse(JsonBody.parse(Bytes.wrap(input)), () -> 7));
    if (transaction != null) {
      CheckedApplier.submit(new Command.Txn(transaction, List.of()));
    }
  }
}
