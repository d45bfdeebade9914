package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes the jobs: one item for each, in the order of the names. */
final class JobsSection {
  private JobsSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    Fields.writeCount(out, state.jobs().jobs().size());
    MapCursor<JobName, Job> cursor = state.jobs().jobs().cursor();
    for (Job job = cursor.nextValue(); job != null; job = cursor.nextValue()) {
      ByteWriter item = out.begin().bytes(job.name().text()).bool(job.name().isLock());
      Run success = job.lastSuccess();
      item.text(job.user())
          .varint(job.everyMillis())
          .varint(job.goodMillis())
          .bool(success != null);
      if (success != null) {
        writeRun(item, success);
      }
      item.varint(job.runs().size());
      job.runs().forEach(run -> writeRun(item, run));
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    JobName name = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      name = Fields.ascending(name, new JobName(Fields.name(item), item.bool()));
      state.jobs =
          state.jobs.with(
              new Job(
                  name,
                  FieldCodec.text(item),
                  Fields.number(item),
                  Fields.number(item),
                  item.bool() ? readRun(item) : null,
                  readRuns(item)));
      item.end();
    }
  }

  private static void writeRun(ByteWriter out, Run run) {
    FieldCodec.write(out, run.lease());
    out.varint(run.token())
        .bytes(run.owner())
        .bytes(run.period())
        .varint(run.startMillis())
        .varint(run.endMillis());
    run.result().write(out);
    out.varint(run.refused());
  }

  private static List<Run> readRuns(ByteReader in) {
    List<Run> runs = new ArrayList<>();
    for (long left = FieldCodec.number(in, Job.RUNS_MAX); left > 0; left--) {
      runs.add(readRun(in));
    }
    return runs;
  }

  private static Run readRun(ByteReader in) {
    return new Run(
        FieldCodec.leaseId(in),
        Fields.number(in),
        in.bytes(),
        in.bytes(),
        Fields.number(in),
        Fields.number(in),
        RunResult.read(in),
        Fields.number(in));
  }
}
