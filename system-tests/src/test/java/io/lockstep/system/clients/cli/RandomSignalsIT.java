package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.cli.Job.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three commands compete for a lock, while their processes get random signals at random moments. A
 * seed fixes the signals and the pauses, but not the speed of the processes. {@code
 * -Dshell.seeds=100} gives a long run.
 */
@ExtendWith(LockstepExtension.class)
@ParameterizedClass
@EnumSource(Runner.class)
class RandomSignalsIT {
  private static final Map<String, Integer> NUMBERS =
      Map.of("HUP", 1, "INT", 2, "KILL", 9, "USR1", 10, "TERM", 15);
  private static final List<String> SIGNALS =
      List.of("HUP", "INT", "USR1", "TERM", "HUP", "INT", "USR1", "TERM", "STOP", "STOP", "KILL");

  /** Survives each signal, so that a second delivery shows. The kernel's lock shows an overlap. */
  private static final String WORK =
      """
      $| = 1;
      $SIG{$_} = sub { print "got $_[0];\\n" } for qw(HUP INT USR1 TERM);
      open(SHARED, ">", "../shared") && flock(SHARED, 6) or print "overlap\\n";
      print "started\\n";
      select(undef, undef, undef, 0.02) until -e "finish";
      print "finished\\n";
      exit 7;
      """;

  @Parameter private Runner runner;
  @TempDir private Path folder;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("shell.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void commandsNeverOverlapAndLeaveNothingBehind(int seed, LockstepNode node) throws Exception {
    Random random = new Random(seed * 7919L);
    String lock = "random/" + runner + seed;
    List<Competitor> competitors = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        String script = "exec lockstep lock $1 --ttl 5s --wait 5m -- perl -e \"$2\"";
        competitors.add(new Competitor(runner.shell(folder, node.endpoint(), script, lock, WORK)));
      }
      for (int step = 0; step < 10; step++) {
        awaitAll(competitors, random.nextInt(step == 0 ? 2000 : 400));
        act(random, competitors);
      }
      for (Competitor competitor : competitors) {
        competitor.finish();
      }
      for (Competitor competitor : competitors) {
        competitor.check();
      }
      // Only a killed holder leaves its lock to expire.
      String wait = competitors.stream().anyMatch(each -> each.disturbed) ? "1m" : "0s";
      runner.run(node.endpoint(), "lock", lock, "--wait", wait, "--", "true").ok();
    } finally {
      for (Competitor competitor : competitors) {
        competitor.job.close();
      }
    }
  }

  /** Lets the commands run for this random time, unless all of them exit earlier. */
  private static void awaitAll(List<Competitor> competitors, int millis) {
    CompletableFuture<?>[] exits =
        competitors.stream()
            .map(each -> each.job.client().onExit())
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(exits).completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
  }

  private void act(Random random, List<Competitor> competitors) throws Exception {
    Competitor target = competitors.get(random.nextInt(competitors.size()));
    boolean preferHolder = random.nextInt(4) > 0;
    for (Competitor competitor : competitors) {
      target = preferHolder && competitor.isWorking() ? competitor : target;
    }
    List<Role> roles = runner.roles();
    Role role = random.nextBoolean() ? Role.LAUNCHER : roles.get(random.nextInt(roles.size()));
    String signal = SIGNALS.get(random.nextInt(SIGNALS.size()));
    int pauseMillis = random.nextInt(8) == 0 ? 5000 : random.nextInt(500);
    if (random.nextInt(6) == 0) {
      target.finish();
    }
    target.signal(role, signal, pauseMillis);
  }

  /** One run of {@code lockstep lock}, and the signals that it got. */
  private static final class Competitor {
    final Job job;
    final Set<ProcessHandle> processes = new HashSet<>();
    final Set<String> sent = new HashSet<>();
    final List<String> history = new ArrayList<>();

    /** Whether a process was stopped or killed, which may cost the grant. */
    boolean disturbed;

    Competitor(Job job) {
      this.job = job;
    }

    boolean isWorking() throws Exception {
      return job.output().contains("started") && job.client().isAlive();
    }

    void signal(Role role, String name, int pauseMillis) throws Exception {
      job.client().descendants().forEach(processes::add);
      ProcessHandle process = job.process(role).filter(ProcessHandle::isAlive).orElse(null);
      boolean harsh = name.equals("STOP") || name.equals("KILL");
      // The kernel merges equal signals, so the launcher gets each one only once.
      if (process == null || (role == Role.LAUNCHER && !harsh && !sent.add(name))) {
        return;
      }
      boolean mustArrive = role == Role.LAUNCHER && !harsh && isWorking();
      history.add(name + " to " + role);
      disturbed |= harsh;
      Job.signal(process, name);
      if (name.equals("STOP")) {
        awaitAll(List.of(this), pauseMillis);
        Job.signal(process, "CONT");
      } else if (mustArrive && !Files.exists(job.file("finish"))) {
        Job.until(name, () -> job.output().contains("got " + name) || !job.client().isAlive());
        assertTrue(job.output().contains("got " + name) || disturbed, job.output());
      }
    }

    void finish() throws Exception {
      Files.write(job.file("finish"), new byte[0]);
    }

    void check() throws Exception {
      int status = job.awaitStatus();
      Job.until("no process", () -> processes.stream().allMatch(p -> p.info().command().isEmpty()));
      String output = job.output();
      String story = history + " gave " + status + ":\n" + output;
      assertFalse(output.lines().anyMatch("overlap"::equals), story);
      for (String name : List.of("HUP", "INT", "USR1", "TERM")) {
        int allowed = (sent.contains(name) ? 1 : 0) + (name.equals("TERM") && status != 7 ? 1 : 0);
        assertTrue(output.lines().filter(("got " + name + ";")::equals).count() <= allowed, story);
      }
      checkStatus(status, output, story);
    }

    private void checkStatus(int status, String output, String story) {
      boolean killed = history.stream().anyMatch(action -> action.startsWith("KILL"));
      switch (status) {
        case 7 -> assertTrue(output.contains("finished"), story);
        case 76 -> assertTrue(output.contains(disturbed ? "lockstep: " : "could not renew"), story);
        case 137 -> assertTrue(killed, story);
        case 1 -> assertTrue(killed && output.contains("cannot start the process"), story);
        default -> {
          assertTrue(sent.stream().anyMatch(name -> 128 + NUMBERS.get(name) == status), story);
          assertEquals(-1, output.indexOf("started"), story);
        }
      }
    }
  }
}
