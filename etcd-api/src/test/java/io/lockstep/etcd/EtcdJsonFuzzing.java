package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.gateway.ProtoJsonReader;
import io.lockstep.etcd.proto.DeleteRangeRequest;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.TxnRequest;
import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fuzz target for etcd's JSON. It reads the input as the request of each method. */
public final class EtcdJsonFuzzing {
  private EtcdJsonFuzzing() {}

  public static void check(byte[] input) {
    Bytes body = Bytes.wrap(input);
    for (EtcdMethod method : EtcdMethods.all()) {
      if (method.kind() == EtcdMethod.Kind.BIDIRECTIONAL) {
        Parsing.attempt(
            input, EtcdException.class, () -> ProtoJsonReader.stream(body, method.request()));
        continue;
      }
      Message request =
          Parsing.attempt(
              input, EtcdException.class, () -> ProtoJsonReader.parse(body, method.request()));
      if (request != null) {
        submit(input, request);
      }
    }
  }

  /** Applies {@code request} if it is a valid request of the KV service. */
  public static void submit(byte[] input, Message request) {
    List<Transaction> accepted =
        Parsing.attempt(
            input, EtcdException.class, () -> Stream.ofNullable(transaction(request)).toList());
    if (accepted != null) {
      accepted.forEach(one -> CheckedApplier.submit(new Command.Txn(one, List.of())));
    }
  }

  private static @Nullable Transaction transaction(Message request) {
    return switch (request) {
      case TxnRequest txn -> OpReader.txn(txn).transaction();
      case PutRequest put -> single(OpReader.put(put));
      case DeleteRangeRequest delete -> single(OpReader.delete(delete));
      case RangeRequest range -> single(new EtcdOp.Range(EtcdRange.query(range)));
      default -> null;
    };
  }

  private static Transaction single(EtcdOp op) {
    return new Transaction(List.of(), EtcdOp.steps(List.of(op)), List.of());
  }
}
