package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each holder, key and name can be reached. */
class ConsoleLongListsTest extends SharedNodeConsoleTestBase {
  private static final int HOLDERS = 1_101;

  @ParameterizedTest
  @ValueSource(strings = {"locks", "semaphores"})
  void lastOfManyHoldersIsReachedAndReleased(String view) throws IOException {
    String kind = view.equals("locks") ? "'mode':'shared'" : "'limit':2000";
    for (int i = 1; i <= HOLDERS; i++) {
      post("/v1/" + view + "/many:acquire", "{'ttl':'1h','owner':'h%s;',%s}".formatted(i, kind));
    }
    open(view + "/many");
    for (int first = 1; first < HOLDERS; first += 100) {
      page.awaitText("[aria-label=Holders] tbody tr", "h" + first + ";");
      page.click("Next page");
    }
    page.awaitText("[aria-label=Holders]", "1 of 1,101", "h1101;");
    assertFits(
        view
            + "/many?from="
            + get("/v1/" + view + "/many").get("holders_next").asText()
            + "&holders=100");
    page.awaitText("[aria-label=Holders] tbody tr", "h1101;");

    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.confirm("Release by force");

    assertEquals(HOLDERS - 1, get("/v1/" + view + "/many").get("holder_count").asInt());
    assertEquals("h1101;", get("/v1/" + view + "/many?history").at("/history/0/owner").asText());
    page.click("First page");
    page.awaitText("[aria-label=Holders] tbody tr", "h1;");
  }

  @Test
  void lastOfManyWaitersIsReached() throws IOException {
    for (int i = 0; i <= 101; i++) {
      post("/v1/locks/queued:acquire", "{'owner':'w" + i + "'," + QUEUED + "}");
    }
    open("locks/queued");
    page.click("Next page");
    page.awaitText("[aria-label=Queue] tbody tr", "101. w101");
  }

  @Test
  void lastOfManyKeysOfALeaseIsReached() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    for (int i = 100; i <= 300; i++) {
      put("attached/" + i + "?lease=" + lease, "");
    }
    open("leases/" + lease);
    page.click("Next page");
    page.awaitText("[aria-label=Keys]", "101 to 200 of 201", "attached/200");
    page.click("Next page");
    page.awaitAll("[aria-label=Keys] .name", "attached/300");
    assertFits("leases/" + lease + "?keys=200");
  }

  @ParameterizedTest
  @ValueSource(strings = {".", ".."})
  void nameOfDotsHasItsPagesAndItsActions(String name) throws IOException {
    post("/v1/locks/" + name + ":acquire", "{'ttl':'1h','owner':'dots'}", "Lockstep-Job: true");
    post("/v1/shards/" + name + ":join", "{'count':2,'worker':'w','ttl':'1h'}");
    open("locks?prefix=" + name);
    page.click(name);
    page.awaitText("[aria-label=Holders]", "dots");
    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.confirm("Release by force");
    page.awaitText("[aria-label='Last holders']", "dots", "forced");

    page.go("jobs/" + name + "?kind=lock");
    page.awaitText("main", "dots");
    assertShowsWithoutErrors(List.of("shards/" + name));
    page.click("Drain w");
    page.confirm("Drain worker");
    page.awaitText("[aria-label=Workers]", "draining");
  }
}
