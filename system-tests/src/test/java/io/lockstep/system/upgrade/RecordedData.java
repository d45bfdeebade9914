package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.Level;
import io.lockstep.ops.node.NewCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Checks a node that has opened data of a release.
 *
 * @param responses the responses of the release, with the changes that the migration must make
 */
record RecordedData(Release release, Credentials credentials, String responses) {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long TENTH_LEAP_FACTOR = 256;
  private static final Pattern QUOTA = Pattern.compile("\"quota_bytes\":(\\d+)");
  private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
  private static final Pattern TOKEN_LIFE =
      Pattern.compile("(\"roles\":\\[[^]]*]),\"expires_in_ms\":\\d+");

  static RecordedData of(Release release, Credentials credentials, String name) throws IOException {
    String responses = release.read(name + ".txt");
    if (release.level < Level.THIRD) {
      responses = responses.replace("\"value_bytes_max\":524288", "\"value_bytes_max\":1572864");
    }
    if (release.level < Level.FOURTH) {
      String limit = "\"keys_of_range_delete_max\":";
      responses = responses.replace(limit + "10000,", limit + "1000000,");
    }
    if (release == Release.FOURTH) {
      // That release called a group without workers balanced.
      responses = responses.replaceAll("(\"worker_count\":0,[^}]*\"balanced\":)true", "$1false");
    }
    if (release.level >= Level.TENTH) {
      // These tokens have aged since. TenthLevelState checks by how much.
      responses = TOKEN_LIFE.matcher(responses).replaceAll("$1");
    }
    return new RecordedData(release, credentials, responses);
  }

  /** The first revision of the cluster that the release restored from its backup. */
  long restoredRevision() {
    return Long.parseLong(REVISION.matcher(responses).results().findFirst().orElseThrow().group(1));
  }

  /**
   * The same data in a new cluster. Releases up to 0.9 began each first restore at one number, and
   * the sequences of 0.10 leaped further.
   */
  RecordedData restoredAs(NewCluster cluster) {
    long firstId = cluster.sequences().firstValues().id();
    String moved =
        responses
            .replace(Long.toString(1L << 41), Long.toString(cluster.revision()))
            .replace(Long.toString(1L << 49), Long.toString(firstId))
            .replace(Long.toString(firstId * TENTH_LEAP_FACTOR), Long.toString(firstId));
    return new RecordedData(release, credentials, moved);
  }

  /** The same data after the migration has raised the quota to this size. */
  RecordedData withQuotaRaisedTo(long bytes) {
    long before =
        Long.parseLong(QUOTA.matcher(responses).results().findFirst().orElseThrow().group(1));
    assertTrue(bytes > before, () -> "the quota was " + before + ", and is " + bytes);
    String raised = QUOTA.matcher(responses).replaceAll("\"quota_bytes\":" + bytes);
    return new RecordedData(release, credentials, raised);
  }

  Client administrator(Client client) {
    return client.with(credentials.administrator());
  }

  /** Asserts that the cluster has this level, and that the node returns all recorded responses. */
  void assertWholeAt(int level, Client client) {
    Client administrator = administrator(client);
    assertEquals(level, administrator.expect(200, "GET", "/v1/cluster", "").number("level"));
    List<String> recorded = responses.lines().toList();
    AtomicReference<List<String>> differences = new AtomicReference<>(List.of("not asked"));
    // Waiters that were connected to the previous process are removed shortly after the start.
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(250))
          .until(() -> {
            differences.set(RecordedReads.differences(administrator, recorded));
            return differences.get().isEmpty();
          });
    } catch (ConditionTimeoutException late) {
      assertEquals("", String.join("\n", differences.get()), late.getMessage());
    }
  }

  /** Uses the credentials, the leases and, unless a restore has ended them, the grants. */
  void assertWorks(Client client, boolean restored) {
    for (Team team : credentials.teams()) {
      for (LevelState state : LevelState.of(release, administrator(client), team)) {
        state.assertWorks();
        if (!restored) {
          state.assertGrantsWork();
        }
      }
    }
    for (Team team : credentials.teams()) {
      client.expect(401, "GET", "/v1/kv/?prefix", "");
      team.assertCredentialsWork(client);
      team.assertRemovedCredentialsAreRefused(client);
      team.assertLeasesCanBeRenewed(client);
      if (!restored) {
        team.assertLocksCanBeRenewed(client);
        team.assertRetryIsReplayed(client);
        team.assertLockPassesToTheWaiter(client);
      }
      team.assertLeaseEndsWithItsKey(client);
    }
  }

  /** The response to {@code GET /v1/cluster?verbose}. */
  JsonNode status(Client client) {
    return administrator(client).expect(200, "GET", "/v1/cluster?verbose", "").json();
  }
}
