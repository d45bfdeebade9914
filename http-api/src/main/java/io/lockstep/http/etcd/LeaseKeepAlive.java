package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import java.util.Iterator;
import java.util.List;

/** Renews leases one after another, and streams one message for each. */
final class LeaseKeepAlive {
  private final EtcdCall call;
  private final Iterator<ProtoJson> messages;
  private final EtcdStream out;
  private boolean begun;

  private LeaseKeepAlive(EtcdCall call, List<ProtoJson> messages) {
    this.call = call;
    this.messages = messages.iterator();
    this.out = new EtcdStream(call, () -> {});
  }

  static void serve(EtcdCall call, List<ProtoJson> messages) {
    new LeaseKeepAlive(call, messages).next();
  }

  private void next() {
    if (messages.hasNext()) {
      LeaseId id = LeaseCalls.id(messages.next());
      call.submit(
          new Command.Renew(List.of(new Renewal.OfLease(id))),
          Result.Renewed.class,
          (revision, renewed) -> renewed(revision, id, renewed.results().getFirst()),
          this::fail);
    } else {
      begin();
      out.end();
    }
  }

  private void renewed(long revision, LeaseId id, RenewalResult result) {
    begin();
    JsonWriter json = out.message(revision);
    ProtoJsonWriter.number(json, "ID", id.nonce());
    // A message without a TTL tells the client that the lease has ended.
    if (result instanceof RenewalResult.Alive alive) {
      ProtoJsonWriter.number(json, "TTL", alive.ttlMillis() / LeaseCalls.SECOND_MILLIS);
    }
    out.send(json);
    next();
  }

  private void fail(EtcdError error) {
    if (begun) {
      out.fail(error);
    } else {
      call.refuse(error);
    }
  }

  private void begin() {
    if (!begun) {
      begun = true;
      out.begin(call.coordinator().view().revision());
    }
  }
}
