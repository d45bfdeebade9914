package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Values as keys of etcd's API. */
record GrpcStore(Client client) implements Store {
  @Override
  public Outcome put(String name, byte[] value) throws InterruptedException {
    return outcome(client.getKVClient().put(key(name), ByteSequence.from(value)));
  }

  @Override
  public Outcome get(String name) throws InterruptedException {
    return outcome(client.getKVClient().get(key(name)));
  }

  private static ByteSequence key(String name) {
    return ByteSequence.from("app/" + name, UTF_8);
  }

  private static Outcome outcome(Future<?> call) throws InterruptedException {
    try {
      call.get(TestBed.BOUND.toSeconds(), TimeUnit.SECONDS);
      return Outcome.DONE;
    } catch (ExecutionException | TimeoutException failed) {
      boolean refused = Status.fromThrowable(failed).getCode() == Status.Code.RESOURCE_EXHAUSTED;
      return refused ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
