package io.lockstep.system.clients.endings;

import static org.awaitility.Awaitility.await;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

/** Takes one program through one ending, and plays its rival. */
final class EndingRun {
  /** Many starts at once would keep the running programs from stopping in time. */
  private static final Semaphore STARTS = new Semaphore(2, true);

  private final String name = UUID.randomUUID().toString();
  private final Row row;
  private final String path;
  private final Lockstep rival;
  private final LockstepFaults faults;

  EndingRun(Row row, Lockstep rival, LockstepFaults faults) {
    this.row = row;
    this.rival = rival;
    this.faults = faults;
    path = "/v1/" + row.kind() + (isClaim() ? "/" : "s/") + name;
  }

  Row observe(Path folder, List<String> command) throws Exception {
    boolean isForced = row.ending().equals("force");
    List<String> arguments = new ArrayList<>(List.of("LOCKSTEP_ENDPOINTS=" + faults.endpoint()));
    arguments.addAll(command);
    arguments.addAll(
        List.of(row.form(), row.ending(), name, isForced || row.cutsLink() ? "20" : "600"));
    STARTS.acquire();
    try (Program program = new Program(folder, Path.of("/usr/bin/env"), arguments)) {
      try {
        program.awaitOutput("working");
      } finally {
        STARTS.release();
      }
      if (row.cutsLink()) {
        faults.cutOff();
      } else if (isForced) {
        force();
      } else if (row.ending().equals("sigterm")) {
        program.stop();
      }
      String handOver = isForced ? "at once" : awaitHandOver(program);
      String status = String.valueOf(program.awaitStatus());
      String again = program.output().contains("again") ? "new term, " : "";
      List<String> results =
          List.of(
              reported(program, "told "),
              again + reported(program, "caller "),
              handOver,
              !isClaim() ? Row.NONE : claim().text("state").equals("done") ? Row.DONE : "open",
              status);
      return new Row(row.client(), row.form(), row.ending(), results);
    }
  }

  private String awaitHandOver(Program program) throws Exception {
    until(() -> program.output().contains("told") || !works(program));
    until(() -> !works(program) || isFree());
    if (works(program)) {
      return Row.OVERLAP;
    }
    if (row.cutsLink() && row.form().matches("election.(run|start)")) {
      until(this::isFree);
      faults.reconnect(); // These forms campaign again.
    }
    program.awaitStatus();
    return !row.cutsLink() && isFree() ? "after the work" : "after the TTL";
  }

  private void until(Callable<Boolean> condition) {
    await(row.key()).pollInterval(Duration.ofMillis(200)).atMost(Program.BOUND).until(condition);
  }

  private static boolean works(Program program) throws IOException {
    return program.isAlive() && !program.output().contains("ended");
  }

  /** After SIGTERM, the lines race with the exit. */
  private String reported(Program program, String prefix) throws IOException {
    return program
        .output()
        .lines()
        .filter(line -> line.startsWith(prefix) && !row.ending().equals("sigterm"))
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElse(Row.NONE);
  }

  private boolean isFree() {
    if (isClaim()) {
      return !claim().text("state").equals("running");
    }
    Optional<? extends Grant> grant =
        switch (row.kind()) {
          case "election" -> rival.election(name).tryCampaign();
          case "semaphore" -> rival.semaphore(name, 1).tryAcquire();
          default -> rival.lock(name).tryAcquire();
        };
    grant.ifPresent(Grant::close);
    return grant.isPresent();
  }

  private void force() {
    rival
        .http()
        .call(
            isClaim()
                ? ApiRequest.delete("/v1/leases/" + claim().text("lease"))
                : ApiRequest.delete(path).query("force", true).query("reason", "a test"));
  }

  private boolean isClaim() {
    return row.kind().equals("once");
  }

  private Json claim() {
    return rival.http().call(ApiRequest.get(path).query("period", "p")).json();
  }
}
