package io.lockstep.frontend.backup;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.LoopTask;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.node.AppliedSnapshot;
import io.lockstep.raft.storage.BackupLabel;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends backups to clients, and limits how many run at the same time. Each backup keeps the whole
 * state of one revision in memory while it is encoded. Callable from any loop.
 */
public final class Backups {
  private static final int OPEN_MAX = 2;

  /** Vert.x logs a warning if a backup takes longer. The backup continues. */
  private static final long BACKUP_HOURS_MAX = 24;

  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final WorkerExecutor workers;
  private final AtomicInteger open = new AtomicInteger();

  public Backups(Vertx vertx, Coordinator coordinator, ClusterDirectory directory) {
    this.directory = directory;
    this.coordinator = coordinator;
    this.workers =
        vertx.createSharedWorkerExecutor("backups", OPEN_MAX, BACKUP_HOURS_MAX, TimeUnit.HOURS);
  }

  /**
   * Responds with the whole state, which is at least as new as {@code consistency} demands.
   *
   * @param outputs returns the output for a backup of the given revision
   */
  public void serve(
      Exchange exchange, Reads reads, Consistency consistency, LongFunction<BackupOutput> outputs) {
    reads.read(
        exchange,
        consistency,
        Need.on(ObjectKind.BACKUP, Verb.READ),
        (x, view) -> {
          if (view.appliedIndex() == 0) {
            throw new ProblemException(
                Problem.of(
                        ProblemCode.NO_LEADER,
                        "this node has no state yet, because it has reached no leader since"
                            + " its start: use another node, or run 'lockstep recover' on its data"
                            + " directory")
                    .retryAfter(Problems.jittered()));
          }
          if (open.incrementAndGet() > OPEN_MAX) {
            open.decrementAndGet();
            throw new ProblemException(
                Problem.of(
                        ProblemCode.OVERLOADED,
                        "this node is already sending "
                            + OPEN_MAX
                            + " backups: retry later, or use another node")
                    .retryAfter(Problems.jittered()));
          }
          coordinator.capture(capture -> x.loop().post(new CaptureTask(x, capture, outputs)));
        });
  }

  private AppliedSnapshot labeled(AppliedSnapshot snapshot) {
    String cluster = directory.clusterId();
    if (cluster == null) {
      return snapshot;
    }
    BackupLabel label = new BackupLabel(cluster, coordinator.wallMillis());
    return new AppliedSnapshot(
        label.addTo(snapshot.meta(), directory.contacts()), snapshot.state());
  }

  /**
   * Sends the captured state, on the exchange's loop. {@code capture} is null if this node is
   * shutting down.
   */
  private final class CaptureTask extends LoopTask {
    private final Exchange exchange;
    private final @Nullable AppliedSnapshot capture;
    private final LongFunction<BackupOutput> outputs;

    CaptureTask(
        Exchange exchange, @Nullable AppliedSnapshot capture, LongFunction<BackupOutput> outputs) {
      this.exchange = exchange;
      this.capture = capture;
      this.outputs = outputs;
    }

    @Override
    protected void run() {
      AppliedSnapshot snapshot = capture;
      RequestRefusal refusal = snapshot == null ? RequestRefusal.SHUTTING_DOWN : null;
      if (!coordinator.mayServe()) {
        refusal = RequestRefusal.DIVERGED;
      }
      if (refusal != null || snapshot == null || exchange.isOver()) {
        open.decrementAndGet();
        if (refusal != null) {
          exchange.problem(Problems.of(refusal));
        }
        return;
      }
      exchange.run(() -> start(snapshot));
    }

    private void start(AppliedSnapshot snapshot) {
      Invariant.check(
          snapshot.state() instanceof KvSnapshot,
          "the snapshot is one of the key-value state machine");
      long revision = ((KvSnapshot) snapshot.state()).state().revision();
      new BackupStream(exchange, revision, outputs.apply(revision))
          .start(labeled(snapshot), workers, open::decrementAndGet);
    }
  }
}
