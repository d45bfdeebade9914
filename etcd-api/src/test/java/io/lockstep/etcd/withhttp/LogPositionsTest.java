package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.raft.RaftStatus;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client can get the response to its write before the Raft loop has published its status. */
class LogPositionsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @Test
  void positionsIncludeAnAcknowledgedWriteWhileTheRaftStatusIsOld() throws IOException {
    RawHttpClient http = LONE.http();
    RaftStatus old = LONE.node().raft.status();
    assertEquals(201, http.put("/v1/kv/key", "value").status());
    LONE.node().status = old;
    try {
      JsonNode cluster = http.get("/v1/cluster").json();
      long applied = cluster.get("applied_index").asLong();
      assertTrue(applied > old.commitIndex(), cluster::toString);
      assertEquals(applied, cluster.get("commit_index").asLong());
      assertTrue(cluster.get("last_index").asLong() >= applied, cluster::toString);

      JsonNode etcd = http.post("/v3/maintenance/status", "{}").json();
      assertEquals(etcd.get("raftAppliedIndex").asLong(), etcd.get("raftIndex").asLong());

      String checks = http.get("/readyz?verbose").text();
      assertTrue(checks.contains("\"0 entries known to be committed"), checks);
    } finally {
      LONE.node().status = null;
    }
  }
}
