package io.lockstep.raft.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RaftBug;
import io.lockstep.raft.sim.RecordedRun;
import io.lockstep.raft.sim.RecordedStep;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that the protocol in the simulator behaves like {@code Lockstep.tla}: TLC must explain
 * every recorded step by the model's actions. It must not explain runs with a planted bug, because
 * otherwise the test would prove nothing. One TLC process explains all traces.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.SIMULATION)
class TraceValidationTest {
  private static final long SEEDS = Long.getLong("sim.trace.seeds", 40);

  /** The planted bugs, each with the first seed to try when searching for a run that shows it. */
  private static final Map<RaftBug, Long> BUGS =
      new EnumMap<>(
          Map.of(
              RaftBug.TWO_VOTES_IN_ONE_TERM, 6L,
              RaftBug.VOTES_FOR_OUTDATED_LOGS, 44L,
              RaftBug.COMMITS_OLD_TERMS_BY_COUNTING, 9L,
              RaftBug.LEADER_COUNTS_UNFLUSHED, 5L,
              RaftBug.REPLIES_BEFORE_FLUSH, 6L,
              RaftBug.VOTES_BEFORE_FLUSH, 2L,
              RaftBug.FORGETS_ITS_VOTE, 3867L));

  private static final int BUG_SEEDS_MAX = 500;
  private static final Pattern EXPLAINED = Pattern.compile("<<\"explained\", (\\d+), (\\d+)>>");

  private final List<String> names = new ArrayList<>();
  private final List<List<RecordedStep>> traces = new ArrayList<>();

  @TempDir private Path directory;

  @Test
  void theModelExplainsCorrectRunsAndNoPlantedBug() throws Exception {
    for (long seed = 1; seed <= SEEDS; seed++) {
      RecordedRun run = RecordedRun.of(seed, PlantedBug.NONE);
      assertNull(run.violation(), "seed " + seed);
      add("seed " + seed, run.steps());
    }
    int correctRuns = traces.size();
    assertTrue(crashes() > SEEDS / 2, "restarts after a crash: " + crashes());
    assertTrue(elections() > SEEDS, "elected leaders: " + elections());
    BUGS.forEach((bug, seed) -> add(bug.name(), runThatShows(bug, seed).steps()));
    add("a forced entry is lost", withoutTheLastForced());
    int[] explained = explain();
    for (int i = 0; i < traces.size(); i++) {
      boolean whole = explained[i] == traces.get(i).size();
      assertEquals(i < correctRuns, whole, describe(i, explained[i]));
    }
  }

  private void add(String name, List<RecordedStep> steps) {
    names.add(name);
    traces.add(steps);
  }

  private long crashes() {
    return traces.stream().flatMap(List::stream).filter(RecordedStep::returns).count();
  }

  private long elections() {
    return traces.stream()
        .mapToLong(trace ->
            trace.stream()
                .filter(step -> step.role() == RecordedStep.ModelRole.LEADER)
                .mapToLong(RecordedStep::term)
                .distinct()
                .count())
        .sum();
  }

  private static RecordedRun runThatShows(RaftBug bug, long first) {
    for (long seed = first; seed < first + BUG_SEEDS_MAX; seed++) {
      RecordedRun run = RecordedRun.of(seed, bug);
      if (run.violation() != null) {
        return run;
      }
    }
    throw new AssertionError("no run shows " + bug);
  }

  /**
   * Finds the first trace in which a node restarts with all its forced entries. Returns that trace
   * up to the restart, with the last forced entry removed.
   */
  private List<RecordedStep> withoutTheLastForced() {
    for (List<RecordedStep> trace : traces) {
      Map<NodeId, Integer> forced = new TreeMap<>();
      for (int i = 0; i < trace.size(); i++) {
        RecordedStep step = trace.get(i);
        int entries = step.log().size();
        if (step.returns() && entries > 0 && forced.getOrDefault(step.node(), 0) == entries) {
          List<RecordedStep> tampered = new ArrayList<>(trace.subList(0, i));
          tampered.add(step.withLog(step.log().subList(0, entries - 1)));
          return tampered;
        }
        forced.put(step.node(), step.flushed());
      }
    }
    throw new AssertionError("no node restarts with a log");
  }

  /** Returns how many steps of each trace the model explains. */
  private int[] explain() throws Exception {
    Tlc tlc = new Tlc(directory);
    tlc.module("Lockstep.tla");
    tlc.module("LockstepTrace.tla");
    tlc.write("Recorded.tla", RecordedModule.of(traces));
    String output = tlc.check("LockstepTrace.tla", Tlc.resource("trace.cfg"));
    assertTrue(output.contains(Tlc.NO_ERROR), output);
    int[] explained = new int[traces.size()];
    Matcher matcher = EXPLAINED.matcher(output);
    while (matcher.find()) {
      int trace = Integer.parseInt(matcher.group(1)) - 1;
      explained[trace] = Math.max(explained[trace], Integer.parseInt(matcher.group(2)));
    }
    return explained;
  }

  private String describe(int trace, int explained) {
    List<RecordedStep> steps = traces.get(trace);
    String last =
        steps.subList(Math.max(0, explained - 10), Math.min(explained + 1, steps.size())).stream()
            .map(RecordedStep::toString)
            .collect(Collectors.joining("\n"));
    return names.get(trace)
        + ": the model explains "
        + explained
        + " of "
        + steps.size()
        + " steps"
        + "\n"
        + last;
  }
}
