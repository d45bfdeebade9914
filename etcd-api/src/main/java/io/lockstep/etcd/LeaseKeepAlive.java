package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveResponse;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * Renews leases, and answers each request in order. The requests that arrive during a renewal are
 * renewed together by the next command. Runs only on the call's event loop.
 */
final class LeaseKeepAlive implements RequestStream {
  /** The call reads no more requests while this many wait. */
  private static final int WAITING_MAX = 256;

  private final EtcdCall call;
  private final EtcdStream out;
  private final List<LeaseId> waiting = new ArrayList<>();
  private boolean renewing;
  private boolean requestsEnded;

  LeaseKeepAlive(EtcdCall call) {
    this.call = call;
    this.out = new EtcdStream(call, this::renewWaiting);
  }

  @Override
  public void accept(Message request) {
    waiting.add(new LeaseId(0, ((LeaseKeepAliveRequest) request).getID()));
    if (waiting.size() >= WAITING_MAX) {
      call.transport().pauseRequests();
    }
    renewWaiting();
  }

  @Override
  public void end() {
    requestsEnded = true;
    if (renewing || out.hasBegun()) {
      renewWaiting();
      return;
    }
    // No renewal checks the client, so check here that it is known.
    call.restartTimeout();
    call.readOwn(view -> {
      out.begin(view.revision());
      out.end();
    });
  }

  private void renewWaiting() {
    if (renewing || out.full()) {
      return;
    }
    if (waiting.isEmpty()) {
      if (requestsEnded) {
        out.end();
      }
      return;
    }
    List<LeaseId> leases = List.copyOf(waiting);
    waiting.clear();
    renewing = true;
    Command renew = new Command.Renew(leases.stream().<Renewal>map(Renewal.OfLease::new).toList());
    call.restartTimeout();
    call.submit(
        renew,
        Result.Renewed.class,
        (revision, renewed) -> {
          answer(revision, leases, renewed.results());
          call.streamAccess().commandEnded(renew);
          renewing = false;
          renewWaiting();
        });
    if (!call.isOver()) {
      call.transport().resumeRequests();
    }
  }

  private void answer(long revision, List<LeaseId> leases, List<RenewalResult> results) {
    out.begin(revision);
    for (int i = 0; i < leases.size(); i++) {
      // The TTL 0 tells the client that the lease has ended.
      long millis = results.get(i) instanceof RenewalResult.Alive alive ? alive.ttlMillis() : 0;
      out.send(
          revision,
          LeaseKeepAliveResponse.newBuilder()
              .setID(leases.get(i).nonce())
              .setTTL(millis / LeaseCalls.SECOND_MILLIS));
    }
  }
}
