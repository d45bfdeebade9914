package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The dialogs for groups of shards name what they act on, and fail if it has changed. */
class ConsoleShardDialogsTest extends SharedNodeConsoleTestBase {
  @Test
  void resizeOfAGroupThatSomebodyHasResizedIsRefused() throws IOException {
    post("/v1/shards/grown:join", "{'count':4,'worker':'w','ttl':'1h'}");
    open("shards/grown");
    page.click("Resize");
    page.awaitText("dialog", "The group has 4 shards");
    page.fill("dialog input", "8");
    post("/v1/shards/grown:resize", "{'count':64}");

    page.click("Resize");

    page.awaitText("dialog", "it was not resized", "has 64 shards", "The work on 56 shards stops");
    assertEquals(64, get("/v1/shards/grown").get("count").asInt());
    page.confirm("Resize");
    assertEquals(8, get("/v1/shards/grown").get("count").asInt());
  }

  @Test
  void resizeJustAfterTheLastReadOfTheDialogIsNoticedToo() throws IOException {
    post("/v1/shards/raced:join", "{'count':4,'worker':'w','ttl':'1h'}");
    open("shards/raced");
    browser.run(
        """
        { const original = window.fetch;
          window.fetch = async (url, options) => {
            const rival = { method: "POST", body: '{"count":64}' };
            if (options.method === "POST") await original(url, rival);
            return original(url, options);
          }; }
        """);
    page.click("Resize");
    page.fill("dialog input", "8");

    page.click("Resize");

    page.awaitText("dialog .problem", "it was not resized");
    assertEquals(64, get("/v1/shards/raced").get("count").asInt());
  }

  @Test
  void workerThatHasReturnedIsNotRemovedAsAnAbsentOne() throws IOException {
    String join = "{'count':2,'worker':'w','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post("/v1/shards/back:join", join).get("lease").asText());
    open("shards/back");
    page.click("Delete");
    page.awaitText("dialog", "2 shards, and the reservations of w");
    page.confirm("Cancel");
    page.click("Remove w");
    page.awaitText("dialog", "loses its grace time");
    post("/v1/shards/back:join", join);

    page.click("Remove worker");

    page.awaitText("dialog", "nothing was done", "must stop and release 2 shards");
    assertEquals("active", get("/v1/shards/back").at("/workers/0/state").asText());
  }

  @Test
  void workerWhoseShardsChangeIsDrainedAndRemoved() throws IOException {
    post("/v1/shards/drained:join", "{'count':2,'worker':'w','ttl':'1h'}");
    open("shards/drained");
    page.click("Drain w");
    page.awaitText("dialog", "hands over 2 shards", "has no grace time");
    post("/v1/shards/drained:resize", "{'count':6,'keep_tasks':true}");
    page.confirm("Drain worker");
    assertTrue(get("/v1/shards/drained").at("/workers/0/draining").asBoolean());

    page.click("Remove w");
    page.awaitText("dialog", "must stop");
    post("/v1/shards/drained:resize", "{'count':9,'keep_tasks':true}");
    page.confirm("Remove worker");
    page.awaitText("#notice", "w is removed");
  }

  @Test
  void groupWithAnotherReservationOrCountIsNotDeleted() throws IOException {
    String group = "/v1/shards/idle";
    String first = "{'count':2,'worker':'first','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post(group + ":join", first).get("lease").asText());
    post(group + ":remove", "{'worker':'first'}");
    open("shards/idle");
    page.click("Delete");
    page.awaitText("dialog", "the group has 2 shards.");
    post(group + ":resize", "{'count':4}");
    page.click("Delete group");
    page.awaitText("dialog", "nothing was done", "the group has 4 shards.");
    String late = "{'worker':'late','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post(group + ":join", late).get("lease").asText());

    page.click("Delete group");

    page.awaitText("dialog", "nothing was done", "4 shards, and the reservations of late");
    assertEquals(200, http.get(group).status());
    page.confirm("Delete group");
    assertEquals(404, http.get(group).status());
  }
}
