package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.TestNodeProcess;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client that switches between two members for the pages of a listing and for retries. */
record SwitchingClient(TestNodeProcess one, TestNodeProcess other, String name) {
  private static final Duration ANSWER = Duration.ofSeconds(20);

  /** Requests whose retry must get the first response: method, target and body. */
  private static final List<List<String>> REQUESTS =
      List.of(
          List.of("PUT", "/v1/kv/NAME/a%20b%2Fc+d?ttl=1h", "x"),
          List.of("PUT", "/v1/kv/NAME/%c3%a4?if_revision=1", "x"),
          List.of("DELETE", "/v1/kv/NAME/a%20b%2Fc+d?return=current", ""),
          List.of("POST", "/v1/counters/NAME:add", "{ \"delta\" : 2 }"),
          List.of("POST", "/v1/ids/NAME:next?count=3", ""),
          List.of("POST", "/v1/leases", "{\"ttl\":\"1h\"}"),
          List.of("POST", "/v1/locks/NAME:acquire", "{\"ttl\":\"1h\"}"),
          List.of("POST", "/v1/semaphores/NAME:acquire", "{\"ttl\":\"1h\",\"limit\":2}"),
          List.of("POST", "/v1/elections/NAME:campaign", "{\"ttl\":\"1h\",\"value\":\"v\"}"),
          List.of("POST", "/v1/txn", "{\"then\":[{\"put\":\"NAME/t\",\"value\":\"1\"}]}"));

  void use() {
    REQUESTS.forEach(this::repeat);
    readPages();
  }

  private void repeat(List<String> request) {
    String target = request.get(1).replace("NAME", name);
    String body = request.get(2).replace("NAME", name);
    String key = name + REQUESTS.indexOf(request);
    Http.Answer first = send(one, request.getFirst(), target, body, key);
    Http.Answer second = send(other, request.getFirst(), target, body, key);
    assertEquals(first.status(), second.status(), () -> target + " " + first + " " + second);
    assertEquals("true", replayed(second), () -> target + " " + first + " " + second);
  }

  private static Http.Answer send(
      TestNodeProcess node, String method, String target, String body, String key) {
    return Http.comeAgain(method, node.uri(target), body, ANSWER, "Idempotency-Key", key);
  }

  private static String replayed(Http.Answer answer) {
    return answer.raw() == null
        ? ""
        : answer.raw().headers().firstValue("Idempotency-Replayed").orElse("");
  }

  /** Reads pages of one key, alternating between the members. */
  private void readPages() {
    List<String> keys = List.of("a b", "a+b", "b", "c%", "\u00e4");
    for (String key : keys) {
      Kv.at(one).write(encoded(name + "/page/" + key), "x");
    }
    List<String> found = new ArrayList<>();
    String after = "";
    do {
      TestNodeProcess node = found.size() % 2 == 0 ? one : other;
      String target = "/v1/kv/" + name + "/page/?prefix&limit=1" + after;
      Http.Answer page = Http.get(node.uri(target), ANSWER);
      found.add(page.text("key").substring((name + "/page/").length()));
      after = page.textOr("next", "").isEmpty() ? "" : "&after=" + encoded(page.text("next"));
    } while (!after.isEmpty() && found.size() <= keys.size());
    assertEquals(keys, found);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
