package io.lockstep.cli.backup;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.BackupPeriod;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.storage.BackupLabel;
import io.lockstep.raft.storage.SnapshotEncoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The real state machine behind the routes of the schedule {@code default}. */
final class SimulatedCluster {
  private static final String NAME = "default";
  private static final NodeId N1 = new NodeId("n1");

  /** The reasons of the failures that the cluster has recorded. */
  final List<String> reasons = new ArrayList<>();

  /** The status with which each request fails; 0 for none. */
  int failure;

  private final SimulatedClock clock;
  private TestMachine machine;
  private int generation;
  private String id;

  /** The ids of this cluster and its successors count from {@code generation}. */
  SimulatedCluster(SimulatedClock clock, int generation) {
    this.generation = generation;
    this.clock = clock;
    recreate();
  }

  String id() {
    return id;
  }

  void recreate() {
    become(TestMachine.newest(), 1);
  }

  void restore() {
    become(machine.restored(0), machine.term + (2 << 20));
  }

  private void become(TestMachine next, long term) {
    id = "%016x".formatted(++generation).repeat(2);
    machine = next;
    machine.term = term;
    machine.leaderWallMillis = clock.millis();
    apply(TestMachine.put("data", "x".repeat(10_000)));
  }

  private Result apply(Command command) {
    followClock();
    return machine.apply(command);
  }

  private void followClock() {
    machine.after(clock.millis() - machine.leaderWallMillis).leaderWallMillis = clock.millis();
  }

  /** Creates a user, and deletes it. */
  void revoke() {
    followClock();
    machine.administer(new AccessChange.PutUser("leaver", List.of(), null));
    machine.administer(new AccessChange.RemoveUser("leaver"));
  }

  BackupSchedule schedule() {
    return machine.view().backups().get(NAME);
  }

  Moment now() {
    return new Moment(clock.millis(), machine.now);
  }

  boolean isHealthy() {
    BackupSchedule schedule = schedule();
    return schedule != null && schedule.last() != null && !schedule.isOverdue(now());
  }

  Json answer(String path, byte[] body) {
    if (failure != 0) {
      throw problem(failure, "unavailable");
    }
    if (path.endsWith(":claim")) {
      return claim(Json.parse(body));
    }
    return path.endsWith(":report") ? report(Json.parse(body)) : describe();
  }

  private Json describe() {
    BackupSchedule schedule = schedule();
    if (schedule == null) {
      throw problem(404, "name-not-found");
    }
    return Json.object()
        .put("every_ms", schedule.everyMillis())
        .put("idle_ms", schedule.idleMillis(now()))
        .put("lacks_revocation", schedule.revocations() != null)
        .put("place", schedule.last() == null ? null : schedule.last().place());
  }

  private Json claim(Json body) {
    BackupPeriod period =
        (BackupPeriod)
            apply(
                new Command.ClaimBackup(
                    NAME,
                    millis(body, "every"),
                    millis(body, "ttl"),
                    body.flag("after_revocation")));
    Json answer =
        Json.object()
            .put("state", period.status().name().toLowerCase(Locale.ROOT))
            .put("time_ms", period.timeMillis());
    return period.status() == BackupPeriod.Status.CLAIMED
        ? answer.put("token", period.token())
        : answer.put("wait_ms", period.waitMillis());
  }

  private static long millis(Json body, String field) {
    return Long.parseLong(body.text(field).replace("ms", ""));
  }

  private Json report(Json body) {
    String state = body.text("state");
    BackupReport report =
        switch (state) {
          case "working" -> new BackupReport.Working();
          case "saved" ->
              new BackupReport.Saved(
                  body.number("revision"), body.number("time_ms"), body.text("place"));
          default -> new BackupReport.Failed(body.text("reason"), state.equals("retrying"));
        };
    if (!(apply(new Command.ReportBackup(NAME, body.number("token"), report))
        instanceof Result.Done)) {
      throw problem(409, "grant-lost");
    }
    if (report instanceof BackupReport.Failed failed) {
      reasons.add(failed.reason());
    }
    return Json.object();
  }

  static LockstepException problem(int status, String code) {
    return new LockstepException(code, Outcome.NOT_APPLIED, status, code, null);
  }

  byte[] backup() throws IOException {
    EntryId last = new EntryId(machine.term, machine.view().appliedIndex());
    SnapshotMeta meta =
        new BackupLabel(id, clock.millis())
            .addTo(
                new SnapshotMeta(last, machine.now, new Membership(List.of(N1))),
                List.of(new MemberInfo(N1, "disk" + generation, "n1.example:8500", "")));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    SnapshotEncoder encoder = new SnapshotEncoder(meta, Channels.newChannel(bytes)::write);
    machine.machine.snapshot().writeTo(encoder);
    encoder.finish();
    return bytes.toByteArray();
  }
}
