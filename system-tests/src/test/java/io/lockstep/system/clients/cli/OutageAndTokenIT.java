package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command under a grant outlasts an outage at its start, and the end of its token. */
class OutageAndTokenIT {
  @TempDir private static Path folder;
  private static Cluster cluster;
  private static String endpoint;
  private static Path admin;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.start(folder, 1);
    endpoint = cluster.endpoints().getFirst().toString();
    administer("role put jobs --allow=lock:read,write:jobs/*");
    administer("user put job --roles=jobs");
    administer("user put admin --roles=root");
    admin = folder.resolve("admin.token");
    administer("token create admin --out=" + admin);
    administer("auth mode enforce");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static CliRun administer(String arguments) {
    String socket = " --timeout=90s --socket=" + folder.resolve("nodes/n1/admin.sock");
    CliRun run = CliRun.of(endpoint, (arguments + socket).split(" "));
    run.ok();
    return run;
  }

  /** Cron mails all output, so a slow acquire of a free lock prints nothing. */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void waitCoversAnOutageAndIsSilentForAFreeLock() throws Exception {
    String lock = "lockstep lock jobs/boot --auth-token-file $1 --timeout 2s ";
    cluster.kill(0);
    try (Job patient = Job.shell(folder, endpoint, lock + "--wait 5m -- echo ran", "" + admin)) {
      Job.until("the start", () -> patient.client().descendants().count() >= 3);
      for (int timeouts = 0; timeouts < 2; timeouts++) {
        try (Job impatient = Job.shell(folder, endpoint, lock + "-- echo ran", "" + admin)) {
          impatient.assertStatus(69);
        }
      }
      cluster.restartKilled();
      assertEquals("ran\n", patient.ok());
    } finally {
      cluster.restartKilled();
    }
  }

  @Test
  void commandKeepsItsLockWithANewTokenInTheFile() throws Exception {
    Path file = folder.resolve("job.token");
    String first = administer("token create job -o json --out=" + file).json().text("id");
    String option = "--auth-token-file=" + file;
    try (Job job =
        new Job(folder, endpoint, "echo started; cat <&8", "lock", "jobs/a", "--ttl=5s", option)) {
      job.awaitOutput("started");
      administer("token create job --out=" + file);
      administer("token revoke job " + first);
      String lock = "lock jobs/a --wait=6s --auth-token-file=" + admin + " -- true";
      CliRun.ofProcess(endpoint, lock.split(" ")).failed(75);
      job.finish();
      assertEquals("started\n", job.ok());
    }
  }

  @Test
  void tokenFromAPipeWorksAndARefusalNamesThePermission() throws Exception {
    Path file = folder.resolve("pipe.token");
    administer("token create job --out=" + file);
    String script =
        """
        lockstep lock jobs/b --auth-token-file <(cat $1) -- echo ran
        LOCKSTEP_AUTH_TOKEN_FILE=$1 lockstep lock other -- echo ran
        """;
    try (Job job = Job.shell(folder, endpoint, script, file.toString())) {
      job.assertStatus(77);
      String expected = "ran\nlockstep: your user lacks the permission lock:write";
      assertTrue(job.output().startsWith(expected), job.output());
    }
  }
}
