package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobCalendar;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.job.RunStart;
import io.lockstep.kv.job.SkippedStart;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encodes the jobs: one item for each, in the order of the names. Level 8 adds fields to each job
 * and each run, and a last item. Level 9 adds fields to each job.
 */
final class JobsSection {
  private JobsSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    boolean hasSchedules = state.level() >= Level.EIGHTH;
    Fields.writeCount(out, state.jobs().jobs().size());
    for (Job job : state.jobs().jobs().values()) {
      ByteWriter item = out.begin();
      writeJob(item, job, hasSchedules);
      if (state.level() >= Level.NINTH) {
        writeUnpausedAndSkipped(item, job);
      }
      out.end();
    }
    if (hasSchedules) {
      out.begin().varint(state.jobs().omittedMillis());
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    boolean hasSchedules = state.level >= Level.EIGHTH;
    JobName name = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      name = Fields.ascending(name, new JobName(Fields.name(item), item.bool()));
      state.jobs = state.jobs.with(readJob(item, name, state.level));
      item.end();
    }
    if (hasSchedules) {
      ByteReader item = in.next();
      state.jobs = state.jobs.omittedAt(Fields.number(item));
      item.end();
    }
  }

  private static void writeJob(ByteWriter out, Job job, boolean hasSchedules) {
    Run success = job.lastSuccess();
    out.bytes(job.name().text()).bool(job.name().isLock()).text(job.user());
    out.varint(job.everyMillis()).varint(job.goodMillis()).bool(success != null);
    if (success != null) {
      writeRun(out, success, hasSchedules);
    }
    out.varint(job.runs().size());
    job.runs().forEach(run -> writeRun(out, run, hasSchedules));
    if (hasSchedules) {
      JobCalendar calendar = job.calendar();
      out.bool(calendar != null);
      if (calendar != null) {
        calendar.write(out);
      }
      out.varint(job.pausedUntilMillis()).varint(job.waiters().size());
      for (Job.Waiter waiter : job.waiters()) {
        FieldCodec.write(out, waiter.ticket());
        waiter.start().write(out);
      }
    }
  }

  private static void writeUnpausedAndSkipped(ByteWriter out, Job job) {
    out.varint(job.unpaused().size());
    job.unpaused().forEach(span -> out.varint(span.afterMillis()).varint(span.beforeMillis()));
    SkippedStart skipped = job.skipped();
    out.bool(skipped != null);
    if (skipped != null) {
      out.bytes(skipped.owner()).bytes(skipped.period()).varint(skipped.millis());
    }
  }

  private static Job readJob(ByteReader in, JobName name, int level) {
    boolean hasSchedules = level >= Level.EIGHTH;
    return new Job(
        name,
        FieldCodec.text(in),
        Fields.number(in),
        Fields.number(in),
        in.bool() ? readRun(in, hasSchedules) : null,
        readList(in, Job.RUNS_MAX, () -> readRun(in, hasSchedules)),
        hasSchedules && in.bool() ? JobCalendar.read(in) : null,
        hasSchedules ? Fields.number(in) : 0,
        hasSchedules ? readList(in, Job.WAITERS_MAX, () -> readWaiter(in)) : List.of(),
        level >= Level.NINTH ? readList(in, Job.UNPAUSED_MAX, () -> readSpan(in)) : List.of(),
        level >= Level.NINTH && in.bool()
            ? new SkippedStart(in.bytes(), in.bytes(), Fields.number(in))
            : null);
  }

  private static Job.Span readSpan(ByteReader in) {
    return new Job.Span(Fields.number(in), Fields.number(in));
  }

  private static Job.Waiter readWaiter(ByteReader in) {
    return new Job.Waiter(FieldCodec.ticketId(in), RunStart.read(in));
  }

  private static void writeRun(ByteWriter out, Run run, boolean hasSchedules) {
    FieldCodec.write(out, run.lease());
    out.varint(run.token())
        .bytes(run.owner())
        .bytes(run.period())
        .varint(run.startMillis())
        .varint(run.endMillis());
    run.result().write(out);
    out.varint(run.refused());
    if (hasSchedules) {
      run.start().write(out);
      out.varint(run.laterStarts()).varint(run.laterStartMillis());
    }
  }

  private static <T> List<T> readList(ByteReader in, int sizeMax, Supplier<T> item) {
    List<T> items = new ArrayList<>();
    for (long left = FieldCodec.number(in, sizeMax); left > 0; left--) {
      items.add(item.get());
    }
    return items;
  }

  private static Run readRun(ByteReader in, boolean hasSchedules) {
    return new Run(
        FieldCodec.leaseId(in),
        Fields.number(in),
        in.bytes(),
        in.bytes(),
        Fields.number(in),
        Fields.number(in),
        RunResult.read(in),
        Fields.number(in),
        hasSchedules ? RunStart.read(in) : RunStart.UNSCHEDULED,
        hasSchedules ? Fields.number(in) : 0,
        hasSchedules ? Fields.number(in) : 0);
  }
}
