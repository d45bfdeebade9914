package io.lockstep.system.upgrade;

import io.lockstep.kv.Intents;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares this version with the last release in random logs of jobs, from the eighth level on. */
final class RandomJobs {
  private static final long HOUR_MILLIS = 3_600_000;

  private static final List<JobSchedule> SCHEDULES =
      List.of(
          new JobSchedule("0 * * * *", "UTC", 600_000),
          new JobSchedule("0 * * * *", "UTC", 1_000),
          new JobSchedule("@hourly", "Europe/Berlin", 600_000));

  private static final List<RunResult> RESULTS =
      List.of(
          RunResult.UNKNOWN,
          RunResult.SUCCESS,
          new RunResult(RunResult.Kind.FAILURE, "exit status 3"),
          new RunResult(RunResult.Kind.STOPPED, "signal"));

  private final SplittableRandom random = new SplittableRandom(LogsWithQuotas.FIRST_SEED);
  private final int level;
  private final ReplicaPair pair;
  private long wallMillis = 500_000 * HOUR_MILLIS;

  RandomJobs(int level) throws IOException {
    this.level = level;
    pair = new ReplicaPair(level, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(level);
  }

  /** Returns the types of the results, and words for the states that the jobs have had. */
  Set<String> compareRuns() throws IOException {
    Set<String> seen = new TreeSet<>();
    for (int round = 0; round < 3_000; round++) {
      wallMillis += random.nextLong(HOUR_MILLIS / 8);
      String name = "job" + random.nextInt(3);
      long expected = jobs().stream().filter(Job::isExpected).count();
      Request request = request(randomCommand(name), randomRun());
      Result result = pair.apply(request);
      if (request.command() instanceof Command.ClaimOnce
          && jobs().stream().filter(Job::isExpected).count() < expected) {
        seen.add("withdrawn schedule");
      }
      seen.add(result.getClass().getSimpleName());
      if (result instanceof Result.PeriodClaimed claim && random.nextBoolean()) {
        Command done = new Command.FinishOnce(Bytes.utf8(name), claim.token());
        pair.applyAtOnce(request(done, RunInfo.NONE));
      }
      for (Job job : jobs()) {
        job.runs().forEach(run -> seen.add(run.start().cause().name()));
        job.runs().forEach(run -> seen.add(run.result().kind().name()));
        seen.add(job.pausedUntilMillis() > wallMillis ? "paused" : "active");
        seen.add(job.waiters().isEmpty() ? "no waiters" : "waiters");
        seen.add(job.unpaused().size() + " unpaused spans");
        seen.add(job.skipped() == null ? "no skipped start" : "skipped start");
      }
    }
    return seen;
  }

  /** Starts more jobs than the table holds. Returns the table. */
  JobTable compareFullTable() throws IOException {
    pair.apply(request(new Command.FirstQuota(16 << 20), RunInfo.NONE));
    for (int i = 0; i < 300; i++) {
      wallMillis += random.nextLong(HOUR_MILLIS);
      Request start =
          new Request("user" + random.nextInt(6), null, claim("job" + i, Bytes.utf8("p")));
      Result result = pair.applyAtOnce(start.with(randomRun()).proposedAt(wallMillis));
      if (result instanceof Result.PeriodClaimed claim) {
        Command end =
            random.nextBoolean()
                ? new Command.FinishOnce(Bytes.utf8("job" + i), claim.token())
                : new Command.LeaseRevoke(claim.lease());
        pair.applyAtOnce(request(end, randomRun()));
      }
    }
    return pair.view().jobs();
  }

  private Command randomCommand(String name) {
    JobName job = new JobName(Bytes.utf8(name), random.nextBoolean());
    Bytes period = Bytes.utf8("p" + (wallMillis / HOUR_MILLIS - random.nextInt(2)));
    long pauseEnd = random.nextBoolean() ? 0 : wallMillis + random.nextLong(3 * HOUR_MILLIS);
    return switch (random.nextInt(12)) {
      case 0 -> new Command.PauseJob(job, pauseEnd);
      case 1 -> new Command.FailStart(job, job.isLock() ? Bytes.EMPTY : period);
      case 2 -> new Command.ReopenPeriod(job.text(), period);
      case 3 ->
          random.nextInt(10) == 0 ? new Command.ForgetJob(job) : new Command.RemoveOnce(job.text());
      case 4, 5 -> Intents.request(name, "o");
      case 6, 7 -> claim(name, period);
      default -> endOfARun(job);
    };
  }

  private Command endOfARun(JobName name) {
    return jobs().stream()
        .filter(job -> job.name().equals(name))
        .flatMap(job -> job.runs().stream())
        .filter(run -> run.isRunning())
        .<Command>map(run -> new Command.LeaseRevoke(run.lease()))
        .findFirst()
        .orElse(new Command.PauseJob(name, 0));
  }

  private RunInfo randomRun() {
    RunResult result = RESULTS.get(random.nextInt(RESULTS.size()));
    long every = random.nextInt(20) == 0 ? HOUR_MILLIS : 0;
    RunInfo run = new RunInfo(random.nextBoolean(), every, "o", random.nextInt(4) == 0, result);
    long present = wallMillis - wallMillis % HOUR_MILLIS;
    long named = random.nextInt(4) == 0 ? present + HOUR_MILLIS * random.nextInt(-3, 2) : 0;
    JobSchedule schedule = SCHEDULES.get(random.nextInt(SCHEDULES.size()));
    if (level >= Level.NINTH && random.nextInt(6) == 0) {
      return run.withdrawingSchedule();
    }
    return random.nextInt(3) == 0 ? run : run.with(new DueTime(schedule, named, present));
  }

  private Command claim(String name, Bytes period) {
    return new Command.ClaimOnce(Bytes.utf8(name), period, Intents.LONG_MILLIS, random.nextLong());
  }

  private List<Job> jobs() {
    MapCursor<JobName, Job> jobs = pair.view().jobs().jobs().cursor();
    return Stream.generate(jobs::nextValue).takeWhile(Objects::nonNull).toList();
  }

  private Request request(Command command, RunInfo run) {
    return new Request(Principal.NODES, null, command).with(run).proposedAt(wallMillis);
  }
}
