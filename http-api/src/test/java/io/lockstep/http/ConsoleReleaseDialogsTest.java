package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The dialogs for forced releases name what they act on, and fail if it has changed. */
class ConsoleReleaseDialogsTest extends SharedNodeConsoleTestBase {
  @Test
  void forcedReleaseNamesTheLocksAndKeysThatEndWithTheGrant() throws IOException {
    String lease =
        post("/v1/locks:acquire", "{'names':['acct/a','acct/b'],'ttl':'1h'}").get("lease").asText();
    open("locks/acct/a");
    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.awaitText("dialog", "Its lease ends too", "Locks: acct/b", "The lock becomes free");
    put("acct/session?lease=" + lease, "up");

    page.click("Release by force");

    page.awaitText("dialog", "nothing was released", "Keys: acct/session");
    assertEquals("held", get("/v1/locks/acct/a").get("state").asText());
    page.confirm("Release by force");
    assertEquals("free", get("/v1/locks/acct/b").get("state").asText());
    assertEquals("absent", valueOf("acct/session"));
  }

  @Test
  void forcedReleaseNamesNeitherWhatStaysNorAWaiterThatDoesNotGetTheLock() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    post("/v1/locks:acquire", "{'names':['pair/a','pair/b'],'lease':'" + lease + "'}");
    post("/v1/locks/pair/stays:acquire", "{'lease':'" + lease + "'}");
    post("/v1/locks:acquire", "{'names':['pair/a','pair/stays'],'owner':'greedy'," + QUEUED + "}");
    open("locks/pair/a");

    page.click("Release by force");

    page.awaitText("dialog", "a waiter that needs 2 locks at once");
    page.awaitAll("[aria-label='Further losses'] .name", "pair/b");
    assertFalse(page.text("dialog").contains("greedy"));
    page.fill("dialog input", "hangs");
    page.confirm("Release by force");
    assertEquals("reserved", get("/v1/locks/pair/a").get("state").asText());
    assertEquals("held", get("/v1/locks/pair/stays").get("state").asText());
  }

  @Test
  void forcedReleaseWorksWhileTheWaitersChange() throws IOException {
    post("/v1/locks/stuck:acquire", "{'ttl':'1h','owner':'hung'}");
    JsonNode first = post("/v1/locks/stuck:acquire", "{'owner':'first'," + QUEUED + "}");
    open("locks/stuck");
    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.awaitText("dialog", "first gets the lock next");
    post("/v1/locks/stuck:acquire", "{'owner':'second'," + QUEUED + "}");
    assertEquals(
        200, http.delete("/v1/locks/stuck?ticket=" + first.get("ticket").asText()).status());
    page.confirm("Release by force");
    assertEquals("second", get("/v1/locks/stuck").get("owner").asText());
  }
}
