package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.Contract;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The lists of locks and of the other named objects. Each page is checked against OpenAPI. */
class ListsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static final Contract CONTRACT = new Contract();
  private static final String HOUR = "{'ttl':'1h'}";
  private static final String QUEUED = "{'ttl':'1h','keep':true,'queue_ttl':'1h'}";

  private HttpTestNode node = LONE.node();

  @AfterEach
  void responsesAreAsDocumented() {
    assertEquals(List.of(), CONTRACT.faults());
  }

  private JsonNode post(String target, String body, String... headers) throws IOException {
    Response response = node.client().post(target, body.replace('\'', '"'), headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  private JsonNode page(String target, String... headers) throws IOException {
    Response response = node.client().get(target, headers);
    assertEquals(200, response.status(), response.text());
    CONTRACT.check("GET", target, response);
    return response.json();
  }

  private List<JsonNode> pages(String target) throws IOException {
    List<JsonNode> pages = new ArrayList<>(List.of(page(target)));
    while (pages.getLast().get("more").asBoolean()) {
      assertTrue(pages.size() < 100, "the list ends");
      pages.add(page(target + "&after=" + pages.getLast().get("next").asText()));
    }
    return pages;
  }

  /** The names on all pages; in base64 those that are not UTF-8. */
  private List<String> names(String target) throws IOException {
    List<String> names = new ArrayList<>();
    for (JsonNode page : pages(target)) {
      page.get("items").forEach(i -> names.add(i.path("name").asText(i.path("name_b64").asText())));
    }
    return names;
  }

  private JsonNode only(String target, String... headers) throws IOException {
    JsonNode items = page(target, headers).get("items");
    assertEquals(1, items.size(), items.toString());
    return items.get(0);
  }

  /** The values at the given JSON pointers, separated by blanks. */
  private static String fields(JsonNode json, String... pointers) {
    return List.of(pointers).stream()
        .map(pointer -> json.at("/" + pointer).asText("-"))
        .collect(Collectors.joining(" "));
  }

  @Test
  void lockShowsItsHolderAndCountsItsWaiters() throws IOException {
    JsonNode grant = post("/v1/locks/shown:acquire", "{'ttl':'1h','owner':'cron'}");
    post("/v1/locks/shown:acquire", QUEUED);
    post("/v1/locks/shown:acquire", QUEUED);
    JsonNode lock = only("/v1/locks?prefix=shown");
    assertEquals("shown held 1 2", fields(lock, "name", "state", "holder_count", "waiters"));
    JsonNode holder = lock.at("/holders/0");
    assertEquals(fields(grant, "token", "lease"), fields(holder, "token", "lease"));
    assertEquals("cron exclusive -", fields(holder, "owner", "mode", "user"));
    long left = holder.get("expires_in_ms").asLong();
    assertTrue(left > 3_000_000 && left + holder.get("held_ms").asLong() <= 3_600_000, "" + holder);
  }

  @Test
  void listOmitsOtherKindsOtherPrefixesAndReleasedLocks() throws IOException {
    for (String name : List.of("zy", "zz/a", "zz/b")) {
      post("/v1/locks/" + name + ":acquire", HOUR);
    }
    JsonNode released = post("/v1/locks/zz/c:acquire", HOUR);
    post("/v1/locks/zz/c:release", "{'token':" + released.get("token") + "}");
    post("/v1/elections/zz/e:campaign", HOUR);
    post("/v1/semaphores/zz/s:acquire", "{'limit':1,'ttl':'1h'}");
    assertEquals(List.of("zz/a", "zz/b"), names("/v1/locks?prefix=zz/"));
    assertEquals(List.of("zz/e"), names("/v1/elections?prefix=zz/"));
    assertEquals(List.of("zz/s"), names("/v1/semaphores?prefix=zz/"));
    assertFalse(names("/v1/locks?prefix").contains("zz/e"));
    assertEquals(List.of("zz/a", "zz/b"), names("/v1/locks?prefix=zz/&after=a"));
    assertEquals(List.of(), names("/v1/locks?prefix=zy&after=zz"));
  }

  @Test
  void electionShowsAShortValueAndSemaphoreItsPermits() throws IOException {
    post("/v1/elections/short:campaign", "{'ttl':'1h','value':'db1'}");
    post("/v1/elections/long:campaign", "{'ttl':'1h','value':'" + "v".repeat(1_025) + "'}");
    post("/v1/semaphores/pool:acquire", "{'ttl':'1h','limit':5,'permits':2}");
    assertEquals("elected db1", fields(only("/v1/elections?prefix=short"), "state", "value"));
    assertEquals("- 1025", fields(only("/v1/elections?prefix=long"), "value", "value_bytes"));
    assertEquals(
        "5 2 2",
        fields(only("/v1/semaphores?prefix=pool"), "limit", "permits_held", "holders/0/permits"));
  }

  @Test
  void lockWithoutAHolderIsListedWhileItIsReservedOrDelayed() throws IOException {
    post("/v1/locks/delayed:acquire", "{'ttl':'1s','lock_delay':'1m'}");
    post("/v1/locks/reserved-busy:acquire", HOUR);
    post("/v1/locks:acquire", "{'names':['reserved-busy','reserved-free'],'keep':true}");
    assertEquals("reserved 1", fields(only("/v1/locks?prefix=reserved-f"), "state", "waiters"));
    assertEquals(List.of("reserved-busy"), names("/v1/locks?prefix=reserved&held_over=0s"));
    String delayed = "/v1/locks?prefix=delayed";
    Waiting.until("the delay begins", () -> fields(only(delayed), "state").equals("lock-delay"));
    assertTrue(only(delayed).get("opens_in_ms").asLong() > 0);
  }

  @Test
  void pagesContainEachNameOnceWhateverItsBytes() throws IOException {
    List<String> paths =
        List.of("p", "p%00", "p%20+", "p%26", "p%C3%A4", "p%FE", "p%FF", "p%FF%FF");
    for (String path : paths) {
      post("/v1/locks/b/" + path + ":acquire", HOUR);
      post("/v1/fences/b/" + path + ":advance", "{'token':1}");
    }
    List<String> names =
        List.of("b/p", "b/p\0", "b/p +", "b/p&", "b/p\u00e4", "Yi9w_g", "Yi9w_w", "Yi9w__8");
    assertEquals(names, names("/v1/locks?prefix=b/&limit=1"));
    assertEquals(names, names("/v1/fences?prefix=b/&limit=3"));
    assertEquals(names.subList(6, 8), names("/v1/locks?prefix=b/p%FF&limit=1"));
    assertEquals(1, pages("/v1/locks?prefix=b/&limit=8").size());
  }

  @Test
  void heldOverComparesTheOldestHolder() throws IOException {
    String shared = "{'ttl':'1h','mode':'shared'}";
    post("/v1/locks/age/old:acquire", shared);
    Waiting.until("time passes", () -> !names("/v1/locks?prefix=age/&held_over=1ms").isEmpty());
    post("/v1/locks/age/old:acquire", shared);
    post("/v1/locks/age/young:acquire", HOUR);
    // An entry between two reads would change the ages, so repeat until none has come between.
    Waiting.until(
        "only the older lock is selected",
        () -> {
          long age = only("/v1/locks?prefix=age/old").at("/holders/0/held_ms").asLong();
          return names("/v1/locks?prefix=age/&held_over=" + age + "ms").equals(List.of("age/old"));
        });
    assertEquals(List.of(), names("/v1/locks?prefix=age/&held_over=1h"));
  }

  @Test
  void sortedListBeginsWithTheLongestHoldOrWaitOfTheWholePrefix() throws IOException {
    for (String name : List.of("z", "y", "x")) {
      post("/v1/locks/sort/" + name + ":acquire", HOUR);
      awaitAge("/v1/locks?prefix=sort/" + name, "/holders/0/held_ms");
    }
    for (String name : List.of("x", "y")) {
      post("/v1/locks/sort/" + name + ":acquire", QUEUED);
      awaitAge("/v1/locks?prefix=sort/" + name, "/longest_wait_ms");
    }
    acquireMany("sort/many", 40);
    String[] shown = {"items/0/name", "items/1/name", "items/2/name", "count", "more", "next"};
    String list = "/v1/locks?prefix=sort/&limit=3&sort=";
    assertEquals("sort/z sort/y sort/x 1283 true -", fields(page(list + "held"), shown));
    assertEquals("sort/x sort/y sort/z 1283 true -", fields(page(list + "waited"), shown));
    assertEquals("sort/y sort/x - 2 false -", fields(page(list + "held&waiting"), shown));
    for (String bad : List.of("sort=age", "sort=held&after=a", "sort=held&limit=1001")) {
      assertEquals(4, node.client().get("/v1/locks?" + bad).status() / 100, bad);
    }
  }

  @Test
  void longestWaitOfAnElectionIsThatOfItsOldestCandidate() throws IOException {
    post("/v1/elections/aged:campaign", HOUR);
    post("/v1/elections/aged:campaign", QUEUED);
    awaitAge("/v1/elections?prefix=aged", "/longest_wait_ms");
    long before = only("/v1/elections?prefix=aged").get("longest_wait_ms").asLong();
    post("/v1/elections/aged:campaign", QUEUED.replace("}", ",'priority':5}"));
    assertTrue(only("/v1/elections?prefix=aged").get("longest_wait_ms").asLong() >= before);
  }

  @Test
  void electionShowsItsLastLeaders() throws IOException {
    JsonNode grant = post("/v1/elections/past:campaign", "{'ttl':'1h','owner':'db1'}");
    post("/v1/elections/past:resign", "{'token':" + grant.get("token") + "}");
    JsonNode past = page("/v1/elections/past?history");
    assertEquals("db1 released", fields(past, "history/0/owner", "history/0/end"));
  }

  private void awaitAge(String list, String field) {
    Waiting.until("time passes", () -> only(list).at(field).asLong() > 0);
  }

  /** Acquires {@code batches} times 32 locks whose names start with {@code prefix}. */
  private void acquireMany(String prefix, int batches) throws IOException {
    for (int batch = 0; batch < batches; batch++) {
      String names =
          IntStream.range(batch * 32, batch * 32 + 32)
              .mapToObj(i -> "'" + prefix + (10_000 + i) + "'")
              .collect(Collectors.joining(","));
      post("/v1/locks:acquire", "{'ttl':'1h','names':[" + names + "]}");
    }
  }

  @Test
  void filterThatSkipsMostLocksEndsAPageAfterTenThousand() throws IOException {
    acquireMany("many/", 313);
    post("/v1/locks/many/20000:acquire", QUEUED);
    List<JsonNode> pages = pages("/v1/locks?prefix=many/&waiting");
    assertEquals(2, pages.size());
    assertEquals("- many/19999", fields(pages.getFirst(), "items/0/name", "next"));
    assertEquals("many/20000 -", fields(pages.getLast(), "items/0/name", "items/1/name"));
  }

  @Test
  void pageOfLongNamesEndsAtItsSizeLimit() throws IOException {
    acquireMany("wide/" + "w".repeat(1_000), 32);
    String target = "/v1/locks?prefix=wide/&limit=10000";
    int bytes = node.client().get(target).body().length;
    assertTrue(bytes < HttpOptions.Sizes.DEFAULT.pageBytesMax() + 4_096, bytes + " bytes");
    assertEquals(1_024, names(target).stream().distinct().count());
  }

  @Test
  void itemShowsOnlyItsHundredOldestHolders() throws IOException {
    for (int i = 0; i < 101; i++) {
      post("/v1/locks/crowd:acquire", "{'ttl':'1h','mode':'shared','owner':'o" + i + "'}");
      post("/v1/once/crowd:claim", "{'ttl':'1h','period':'p" + i + "'}");
      post("/v1/worker-ids/crowd:lease", "{'ttl':'1h','bits':8}");
    }
    assertEquals("101 o0 o99 -", holders("locks", "owner"));
    assertEquals("101 p0 p99 -", holders("once", "period"));
    assertEquals("101 0 99 -", holders("worker-ids", "id"));
  }

  private String holders(String kind, String field) throws IOException {
    JsonNode item = only("/v1/" + kind + "?prefix=crowd");
    return fields(
        item, "holder_count", "holders/0/" + field, "holders/99/" + field, "holders/100/" + field);
  }

  @Test
  void otherKindsShowTheirState() throws IOException {
    post("/v1/latches/k:arrive", "{'parties':2,'id':'a'}");
    assertEquals("false 1 2", fields(only("/v1/latches?prefix=k"), "open", "arrived", "parties"));
    post("/v1/fences/k:advance", "{'token':7}");
    assertEquals("k 7", fields(only("/v1/fences?prefix=k"), "name", "token"));
    long last = post("/v1/ids/k:next?count=5", "").get("last").asLong();
    assertTrue(only("/v1/ids?prefix=k").get("reserved_below").asLong() > last);
    JsonNode monday = post("/v1/once/k:claim", "{'period':'mon','ttl':'1h'}");
    post("/v1/once/k:done", "{'token':" + monday.get("token") + "}");
    post("/v1/once/k:claim", "{'period':'tue','ttl':'1h'}");
    assertEquals(
        "tue 1 mon",
        fields(only("/v1/once?prefix=k"), "holders/0/period", "done_count", "last_done/period"));
    JsonNode first = post("/v1/worker-ids/k:lease", "{'bits':4,'ttl':'1h'}");
    post("/v1/worker-ids/k:lease", "{'bits':4,'ttl':'1h'}");
    assertEquals(200, node.client().delete("/v1/leases/" + first.get("lease").asText()).status());
    assertEquals(
        "4 1 1", fields(only("/v1/worker-ids?prefix=k"), "bits", "holder_count", "holders/0/id"));
  }

  @Test
  void invalidRequestsAreRefused() throws IOException {
    assertEquals("bad-duration", code("/v1/locks?held_over=5"));
    assertEquals("bad-parameter", code("/v1/locks?limit=10001"));
    assertEquals("unknown-parameter", code("/v1/fences?waiting"));
    assertEquals("key-length", code("/v1/locks?prefix=" + "x".repeat(1_025)));
    assertEquals("GET, HEAD, POST", node.client().delete("/v1/locks").header("Allow"));
    assertEquals("GET, HEAD", node.client().delete("/v1/elections").header("Allow"));
  }

  private String code(String target, String... headers) throws IOException {
    return node.client().get(target, headers).json().path("code").asText();
  }

  @Test
  void userListsThePrefixThatItMayReadAndItsOwnLeases() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      node = own;
      TestUsers users = new TestUsers(node);
      String administrator = users.administrator();
      KeyRange team = KeyRange.prefix(Bytes.utf8("team/"));
      String ann = users.user("ann", new Permission(ObjectKind.LOCK, team, false, true, false));
      users.mode(AuthMode.ENFORCE);
      String first = post("/v1/locks/team/a:acquire", HOUR, ann).get("lease").asText();
      post("/v1/locks/other:acquire", HOUR, administrator);
      post("/v1/locks/team/a:acquire", QUEUED, ann);
      String second = post("/v1/locks/team/b:acquire", HOUR, ann).get("lease").asText();
      assertEquals("ann", fields(only("/v1/locks?prefix=team/a", ann), "holders/0/user"));
      for (String target : List.of("/v1/locks", "/v1/locks?sort=held")) {
        List<String> names = page(target, ann).get("items").findValuesAsText("name");
        assertEquals(List.of("team/a", "team/b"), names.stream().sorted().toList(), target);
      }
      for (String target : List.of("elections", "locks?prefix=team", "elections?prefix=team/")) {
        assertEquals("forbidden", code("/v1/" + target, ann), target);
      }
      assertEquals("forbidden", code("/v1/leases", ann));
      assertEquals("unauthenticated", code("/v1/leases?mine"));
      String mine = "/v1/leases?mine&limit=1";
      assertEquals(first + " " + first, fields(page(mine, ann), "leases/0/id", "next"));
      assertEquals(
          second + " false", fields(page(mine + "&after=" + first, ann), "leases/0/id", "more"));
      assertEquals(0, page(mine + "&label=host", ann).get("leases").size());
    }
  }

  @Test
  void memberWithoutALeaderListsItsOwnState() throws IOException {
    try (Trio trio = new Trio()) {
      node = trio.follower;
      JsonNode grant = post("/v1/locks/a:acquire", HOUR);
      assertEquals("a", fields(only("/v1/locks?min_revision=" + grant.get("revision")), "name"));
      trio.network.disconnect(node.id);
      Waiting.until("it is stale", () -> code("/v1/locks?max_staleness=200ms").equals("too-stale"));
      assertEquals(5, node.client().get("/v1/locks", "Request-Timeout: 100ms").status() / 100);
      JsonNode holder = only("/v1/locks?consistency=stale").at("/holders/0");
      assertEquals(grant.get("token"), holder.get("token"));
      assertTrue(holder.get("safe_for_ms").asLong() < 3_600_000, holder.toString());
    }
  }
}
