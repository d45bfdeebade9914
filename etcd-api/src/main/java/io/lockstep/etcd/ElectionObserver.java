package io.lockstep.etcd;

import static io.lockstep.etcd.Conversions.toBytes;
import static io.lockstep.etcd.Conversions.toKeyValue;

import io.lockstep.etcd.proto.LeaderRequest;
import io.lockstep.etcd.proto.LeaderResponse;
import io.lockstep.frontend.watch.CallbackWatch;
import io.lockstep.frontend.watch.WatchCallback;
import io.lockstep.frontend.watch.WatchQueue;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.service.RequestRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Streams each leader of an election and each value that it proclaims, once and in order. Like
 * etcd's concurrency package, it watches only the leader's key. While there is no leader, it
 * watches the keys of all candidates.
 */
final class ElectionObserver implements WatchCallback {
  private final EtcdCall call;
  private final ContenderKeys candidates;
  private final WatchQueue queue;
  private final EtcdStream out;
  private @Nullable CallbackWatch watch;
  private @Nullable KeyRecord leader;
  private int sent;

  private ElectionObserver(EtcdCall call, ContenderKeys candidates) {
    this.call = call;
    this.candidates = candidates;
    this.queue = new WatchQueue(call.hub());
    this.out = new EtcdStream(call, queue::resume);
  }

  static void serve(EtcdCall call, LeaderRequest request) {
    ContenderKeys candidates = ContenderKeys.of(toBytes(request.getName()));
    call.read(candidates.need(), view -> new ElectionObserver(call, candidates).start(view));
  }

  private void start(KvView view) {
    call.quota().openWatches(1);
    call.onEnd(this::cancel);
    out.begin(view.revision());
    followAt(view.revision());
  }

  /** Sends the leader at {@code revision}, if there is one, and watches for the next change. */
  private void follow(@Nullable KeyRecord first, long revision) {
    leader = first;
    if (first == null) {
      watch(new Selection.KeyPrefix(candidates.prefix()), revision);
      return;
    }
    Runnable watchLeader = () -> watch(new Selection.OneKey(first.key()), revision);
    call.restartTimeout();
    ExpiryCheck.run(
        call,
        call.coordinator().view(),
        first,
        () -> {
          send(first, revision);
          watchLeader.run();
        },
        watchLeader);
  }

  private void watch(Selection selection, long after) {
    if (!call.isOver()) {
      watch = call.hub().watch(queue, selection, after, this);
    }
  }

  private void send(KeyRecord record, long revision) {
    sent += out.send(revision, LeaderResponse.newBuilder().setKv(toKeyValue(record)));
  }

  @Override
  public boolean full() {
    return out.full();
  }

  @Override
  public int changes(WatchStep.Changes changes) {
    sent = 0;
    for (WatchStep.Frame frame : changes.frames()) {
      KeyRecord proclaimed = proclaimed(frame);
      if (proclaimed == null) {
        // The new watch delivers the events after this frame.
        call.runIfStillAllowed(() -> followAt(frame.revision()));
        return sent + ContenderKeys.STEP_COST_BYTES;
      }
      send(proclaimed, frame.revision());
    }
    return sent;
  }

  /**
   * Returns the leader's updated key if {@code frame} proclaims a new value. Returns null if there
   * is no leader or the leader has changed.
   */
  private @Nullable KeyRecord proclaimed(WatchStep.Frame frame) {
    if (leader != null
        && frame.events().getLast() instanceof Event.OfKey of
        && of.current() != null
        && of.current().meta().createRevision() == leader.meta().createRevision()) {
      return of.current();
    }
    return null;
  }

  /**
   * Follows the candidate that was the leader at {@code revision}. If that revision is compacted,
   * follows the current leader.
   */
  private void followAt(long revision) {
    KvView view = call.coordinator().view().withHistoryOf(KeyRange.prefix(candidates.prefix()));
    long readable = view.readable(revision) ? revision : view.revision();
    cancel();
    candidates.first(
        view.events().keysAt(readable), call::later, found -> follow(found.orElse(null), readable));
  }

  @Override
  public void gap(long oldestRevision) {
    call.refuse(EtcdError.COMPACTED);
  }

  @Override
  public void stopping() {
    call.refuse(EtcdError.of(RequestRefusal.SHUTTING_DOWN));
  }

  @Override
  public void diverged() {
    call.refuse(EtcdError.of(RequestRefusal.DIVERGED));
  }

  @Override
  public void abort() {
    call.cut();
  }

  private void cancel() {
    if (watch != null) {
      watch.cancel();
    }
  }
}
