package io.lockstep.raft.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks {@code Lockstep.tla}, the protocol as it is implemented, with TLC, which visits every
 * state within the bounds. TLC must also find each mistake that the model can make, because
 * otherwise a run without an error would prove nothing. Each run is a process on one core, in
 * parallel with other tests.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.MODEL)
class ModelCheckTest {
  private static final String SPEC = "Lockstep.tla";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"reads", "joint"})
  void theProtocolIsSafeWithinTheBounds(String bounds) throws Exception {
    String output = check(bounds, "none");
    assertTrue(output.contains(Tlc.NO_ERROR), output);
  }

  @ParameterizedTest
  @CsvSource({
    "crashes, claims before the flush, LeaderCompleteness is violated",
    "crashes, leader counts unflushed, LeaderCompleteness is violated",
    "reads, votes for outdated logs, LeaderCompleteness is violated",
    "crashes, forgets its vote, a term has one leader",
    "reads, appends without the check, StateMachineSafety is violated",
    "reads, reads before the first commit, ReadsAreCurrent is violated",
    "reads, joins the round under way, ReadsAreCurrent is violated",
    "reads, ignores the term of a request, ReadsAreCurrent is violated",
    "joint, single quorum while joint, a term has one leader"
  })
  void aMistakeIsFound(String bounds, String mutation, String violation) throws Exception {
    String output = check(bounds, mutation, Tlc.SHORT_RUN);
    assertTrue(output.contains(violation), output);
  }

  private String check(String bounds, String mutation, String... options) throws Exception {
    Tlc tlc = new Tlc(directory);
    tlc.module(SPEC);
    String none = "Mutation = \"none\"";
    String config = Tlc.resource(bounds + ".cfg");
    assertTrue(config.contains(none), config);
    return tlc.check(SPEC, config.replace(none, "Mutation = \"" + mutation + "\""), options);
  }
}
