package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The view of sequences and worker ids, and the notes of views that show only a part. */
class ConsoleIdsTest extends ConsoleTestBase {
  @BeforeEach
  void start() {
    use(HttpTestNode.lone(OPTIONS));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void fullestSequenceComesFirstAndAnAdministratorRaisesItsMaximum() throws IOException {
    post("/v1/ids/a-unbounded:next", "");
    post("/v1/ids/b-half:set", "{'next':1073741825,'max':2147483647}");
    post("/v1/ids/c-full:set", "{'max':10}");
    post("/v1/ids/c-full:next?count=10", "");
    String pool = "{'bits':10,'ttl':'1h','epoch_ms':1735689600000,'counter_bits':12}";
    String lease = post("/v1/worker-ids/events:lease", pool).get("lease").asText();
    String refusal = http.post("/v1/ids/c-full:next", "").json().get("detail").asText();
    assertTrue(refusal.startsWith("the sequence 'c-full' has too few ids left"), refusal);

    open("overview");
    page.awaitText("#health.bad", "The sequence 'c-full' has reserved all");
    page.click("Details");
    page.awaitAll("[aria-label=Sequences] .name", "c-full");
    page.go("ids");
    page.awaitAll("[aria-label=Sequences] .name", "c-full", "b-half", "a-unbounded");
    page.awaitText("[aria-label=Sequences]", "exhausted", "100%", "50%", "2,147,483,647");
    page.awaitText("[aria-label='Pools of worker ids']", "events", "1 of 1,024", lease);
    assertFits("ids");
    page.click("Set c-full");
    page.fill("input[name=max]", "1,000");
    page.confirm("Set");
    page.awaitAll("[aria-label=Sequences] .name", "b-half", "c-full", "a-unbounded");
    assertEquals("11", post("/v1/ids/c-full:next", "").get("first").asText());
  }

  @Test
  void sequenceIsLoweredOnlyAfterAWarning() throws IOException {
    post("/v1/ids/orders:set", "{'next':800001}");
    open("ids");
    page.click("Set orders");
    page.fill("input[name=next]", "80001");
    page.confirm("Set");
    page.awaitText("#notice", "below 800,001");
    page.click("Set orders");
    page.fill("input[name=next]", "80001");
    page.check("dialog input[type=checkbox]");
    page.awaitText("dialog .warning", "repeats each id from 80,001 on");
    page.confirm("Set by force");
    assertEquals("80001", post("/v1/ids/orders:next", "").get("first").asText());
  }

  @Test
  void filterOfLeasesFindsALeaseByItsId() throws IOException {
    post("/v1/leases", "{'ttl':'1h'}");
    String id = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    open("leases");
    page.fill("input[type=search]", " " + id);
    page.awaitAll("td[data-label=Lease] .name", id);
  }

  @Test
  void viewsSayThatTheirUserSeesOnlyAPart() throws IOException {
    TestUsers users = new TestUsers(node);
    String role =
        "{\"permissions\":[{\"on\":\"lock\",\"prefix\":\"a/\",\"may\":[\"read\"]},"
            + "{\"on\":\"sequence\",\"prefix\":\"a/\",\"may\":[\"read\"]}]}";
    assertEquals(201, http.put("/v1/roles/part", role, users.administrator()).status());
    users.apply(new AccessChange.PutUser("team", List.of("part"), null));
    users.mode(AuthMode.ENFORCE);
    open("");
    page.signIn(users.token("team"));
    for (String view : List.of("jobs", "locks", "usage", "ids")) {
      page.go(view);
      page.awaitText("main", "This shows only the");
    }
  }

  @Test
  void phoneHasAListOfViewsThatLeavesRoomForThePage() throws IOException {
    open("overview");
    assertEquals(List.of(), page.layoutFaults(PHONE_WIDTH));
    page.await("document.querySelector('main').getBoundingClientRect().top < 160");
    page.choose("select[aria-label=View]", "ids");
    page.awaitText("h1", "Ids");
  }
}
