package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The state that the fifth level added. The user {@code dave} owns the groups of shards and the
 * {@link TeamTree}, and is no administrator of either.
 */
final class FifthLevelState extends LevelState {
  private static final String REASON = "exit status 1";

  private final String user;
  private final TeamTree tree;

  FifthLevelState(Client administrator, Team team) {
    super(administrator, team);
    user = prefix + "dave";
    tree = new TeamTree(administrator, prefix + "tree", user);
  }

  @Override
  List<String> write() {
    createUser();
    String token = newToken();
    writeGroups(administrator.with(token));
    writeSchedules();
    put("stepped", "good");
    long bad = administrator.expect(200, "PUT", key("stepped"), "bad").number("revision");
    administrator.post("/v1/undo/" + bad, "{\"from\":0}");
    List<String> reads = new ArrayList<>(List.of("/v1/changes/" + prefix + "stepped"));
    for (String name : List.of("failed", "drained", "starting", "delayed", "returned", "own")) {
      reads.add(group(name));
    }
    try {
      reads.addAll(tree.write(token));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return reads;
  }

  private void createUser() {
    String role =
        """
        {"permissions":[
          {"on":"shard","prefix":"%1$s","may":["read","write"]},
          {"on":"tree","prefix":"/%1$stree/","may":["read","write"]},
          {"on":"lease","may":["write"]}]}
        """
            .formatted(prefix);
    administrator.expect(201, "PUT", "/v1/roles/" + user, role);
    administrator.expect(201, "PUT", "/v1/users/" + user, "{\"roles\":[\"%s\"]}".formatted(user));
    setQuota("users/" + user, "{\"object_bytes\":\"64KiB\",\"leases\":100}");
  }

  private String newToken() {
    return administrator.expect(201, "POST", "/v1/users/" + user + ":issue", "{}").text("token");
  }

  private void writeGroups(Client dave) {
    giveBack(dave);
    join(dave, "drained", "w1", "");
    join(dave, "drained", "w2", "");
    dave.post(group("drained") + ":drain", "{\"workers\":[\"w1\"]}");
    join(dave, "starting", "w1", ",\"initial_delay\":\"10m\"");
    join(dave, "delayed", "w1", "");
    join(dave, "delayed", "w2", ",\"rebalance_delay\":\"10m\"");
    leave(dave, join(dave, "returned", "w1", ",\"grace\":\"1h\""));
    join(dave, "returned", "w1", ",\"grace\":\"1h\"");
    leave(dave, join(dave, "own", "w1", ""));
  }

  /** The worker does not release the shard, so no pause begins that would change the group. */
  private void giveBack(Client dave) {
    String lease = join(dave, "failed", "w1", "");
    join(dave, "failed", "w2", "");
    for (JsonNode shard : read(group("failed")).get("shards")) {
      if (shard.get("state").asText().equals("owned")) {
        dave.post(
            group("failed") + ":give-back",
            "{\"lease\":\"%s\",\"shards\":[{\"shard\":%s,\"token\":%s,\"reason\":\"%s\"}]}"
                .formatted(lease, shard.get("shard"), shard.get("token"), REASON));
      }
    }
  }

  /** Returns the lease. */
  private String join(Client client, String name, String worker, String options) {
    String body = "{%s,\"count\":2,\"worker\":\"%s\"%s}".formatted(DAY, worker, options);
    return client.post(group(name) + ":join", body).get("lease").asText();
  }

  private static void leave(Client client, String lease) {
    client.expect(200, "DELETE", "/v1/leases/" + lease, "");
  }

  private void writeSchedules() {
    report("saved", claim("saved"), "\"failed\",\"reason\":\"" + REASON + "\"");
    JsonNode claim = claim("saved");
    report(
        "saved",
        claim,
        "\"saved\",\"revision\":7,\"place\":\"host:/backups\",\"time_ms\":" + claim.get("time_ms"));
    report("claimed", claim("claimed"), "\"working\"");
    claim("retired");
    administrator.expect(200, "DELETE", schedule("retired"), "");
  }

  private JsonNode claim(String name) {
    return administrator.post(schedule(name) + ":claim", "{\"every\":\"366d\",\"ttl\":\"10m\"}");
  }

  private void report(String name, JsonNode claim, String state) {
    administrator.post(
        schedule(name) + ":report",
        "{\"token\":%s,\"state\":%s}".formatted(claim.get("token"), state));
  }

  @Override
  void assertWorks() {
    String token = newToken();
    Client dave = administrator.with(token);
    // Only as its creator may this user delete the group.
    dave.expect(200, "DELETE", group("own"), "");
    leave(dave, join(dave, "own", "w1", ""));
    assertEquals("good", read(key("stepped")).get("value").asText());
    assertEquals(2, schedules().size());
    try {
      tree.assertNodesWork(token);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<JsonNode> schedules() {
    return read("/v1/cluster").get("backups").findParents("name").stream()
        .filter(schedule -> schedule.get("name").asText().startsWith(prefix))
        .toList();
  }

  @Override
  void assertGrantsWork() {
    // A restore also clears the reports of backups.
    JsonNode saved = schedules().getLast();
    assertEquals("host:/backups", saved.at("/last/place").asText());
    assertEquals(REASON, saved.at("/last_failure/reason").asText());
    assertEquals(
        List.of(REASON), read(group("failed")).get("shards").findValuesAsText("last_error"));
    assertEquals(1, read(group("drained")).get("draining").asInt());
    try {
      tree.assertSessionsWork(newToken());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private String schedule(String name) {
    return "/v1/backup-schedules/" + prefix + name;
  }

  private String group(String name) {
    return "/v1/shards/" + prefix + name;
  }
}
