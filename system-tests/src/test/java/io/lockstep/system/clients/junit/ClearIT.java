package io.lockstep.system.clients.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Claim;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClearIT {
  private static Json post(Lockstep client, String path, String body) {
    return client
        .http()
        .call(ApiRequest.post("/v1/" + path).body(Json.parse(body.replace('\'', '"'))))
        .json();
  }

  @Test
  void clearRemovesEachKindOfObjectAndFaultsTakeClaimsAndShards() throws Exception {
    try (LockstepNode node = LockstepNode.start();
        LockstepFaults faults = node.faults();
        Lockstep client = node.connect()) {
      Claim claim = client.once("job", "p").claim();
      faults.revokeClaim("job");
      assertThrows(GrantLostException.class, claim::complete);
      assertThrows(IllegalStateException.class, () -> faults.revokeClaim("job"));
      String worker = "{'worker':'w','count':2,'ttl':'1h'}";
      String lease = post(client, "shards/g:join", worker).text("lease");
      faults.revokeShard("g", 1);
      assertThrows(LockstepException.class, () -> post(client, "leases/" + lease + ":renew", "{}"));

      post(client, "shards/g:join", worker);
      client.kv().put("a", "1");
      client.once("job", "p").run(_ -> {});
      assertTrue(client.lock("l").tryAcquireFor(Duration.ofHours(1)).isPresent());
      post(client, "locks/l:acquire", "{'keep':true}");
      post(client, "latches/l:arrive", "{'parties':2,'id':'a'}");
      post(client, "tree/nodes/a", "{}");
      post(client, "tree/nodes/a/b", "{}");
      long start = System.nanoTime();
      node.clear();
      System.out.println("clear took " + (System.nanoTime() - start) / 1_000_000 + " ms");

      assertTrue(client.kv().get("a").isEmpty());
      for (String list : List.of("once", "jobs", "locks", "latches", "shards")) {
        assertEquals(
            List.of(),
            client.http().call(ApiRequest.get("/v1/" + list)).json().list("items"),
            list);
      }
      assertEquals(
          404,
          assertThrows(
                  LockstepException.class,
                  () -> client.http().call(ApiRequest.get("/v1/tree/nodes/a")))
              .status());
    }
  }

  @Test
  void nodeWithExistingDataRefusesATestKit(@TempDir Path data) throws Exception {
    List<String> command =
        List.of(
            "LOCKSTEP_TEST_CONTROL=0",
            Launcher.PATH.toString(),
            "node",
            "--id=n1",
            "--data=" + data,
            "--client=127.0.0.1:1",
            "--peer=127.0.0.1:2",
            "--cluster=n1=127.0.0.1:2");
    try (Program node = new Program(data, Path.of("/usr/bin/env"), command)) {
      node.failsWith("only for a new cluster of one node");
    }
  }
}
