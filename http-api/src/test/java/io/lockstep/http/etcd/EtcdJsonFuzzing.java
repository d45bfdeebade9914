package io.lockstep.http.etcd;

import io.lockstep.http.fuzz.CheckedApplier;
import io.lockstep.http.fuzz.Parsing;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Function;

/** The fuzz target for etcd's JSON. It reads the input as each request of the KV service. */
public final class EtcdJsonFuzzing {
  private static final List<Function<ProtoJson, Transaction>> READERS =
      List.of(
          message -> OpReader.txn(message).transaction(),
          message -> single(OpReader.put(message)),
          message -> single(OpReader.delete(message)),
          message -> single(new EtcdOp.Range(EtcdRange.query(message))));

  private EtcdJsonFuzzing() {}

  public static void check(byte[] input) {
    Bytes body = Bytes.wrap(input);
    Parsing.attempt(input, EtcdException.class, () -> ProtoJson.stream(body));
    ProtoJson message = Parsing.attempt(input, EtcdException.class, () -> ProtoJson.parse(body));
    if (message == null) {
      return;
    }
    for (Function<ProtoJson, Transaction> reader : READERS) {
      Transaction accepted =
          Parsing.attempt(input, EtcdException.class, () -> reader.apply(message));
      if (accepted != null) {
        CheckedApplier.submit(new Command.Txn(accepted, List.of()));
      }
    }
  }

  private static Transaction single(EtcdOp op) {
    return new Transaction(List.of(), EtcdOp.steps(List.of(op)), List.of());
  }
}
