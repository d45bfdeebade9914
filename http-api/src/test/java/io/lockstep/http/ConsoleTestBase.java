package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.ConsolePage;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Gives the tests of a class one browser, and sends their requests to the node that they use. */
@ResourceLock("browser") // The subclasses share the static fields.
@InGroup(Group.SERVER)
abstract class ConsoleTestBase {
  static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  static final int DESKTOP_WIDTH = 1280;
  static final int PHONE_WIDTH = 390;
  static final int PHONE_HEIGHT = 844;
  static final String MARKUP = "<img src=x onerror=alert(1)>";
  static final String QUEUED = "'ttl':'1h','keep':true,'queue_ttl':'1h'";
  static final List<String> VIEWS =
      List.of(
          "overview",
          "keys",
          "changes",
          "locks",
          "elections",
          "semaphores",
          "shards",
          "ids",
          "jobs",
          "tree",
          "leases",
          "usage");

  static Browser browser;
  static ConsolePage page;

  HttpTestNode node;
  RawHttpClient http;

  @BeforeAll
  static void startBrowser(@TempDir Path directory) throws IOException {
    browser = new Browser(directory);
    page = new ConsolePage(browser);
  }

  @AfterAll
  static void stopBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void pageHadNoFaults() {
    assertEquals(List.of(), browser.takeFaults());
  }

  void use(HttpTestNode other) {
    node = other;
    http = other.client();
  }

  /** Opens the console when the node shows all earlier changes. */
  void open(String fragment) throws IOException {
    http.get("/v1/auth");
    browser.resize(DESKTOP_WIDTH);
    page.open(node, fragment);
  }

  JsonNode post(String target, String body, String... headers) throws IOException {
    Response response = http.post(target, body.replace('\'', '"'), headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  long put(String key, String value, String... headers) throws IOException {
    Response response = http.put("/v1/kv/" + key, value, headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json().path("revision").asLong();
  }

  String valueOf(String key) throws IOException {
    return http.get("/v1/kv/" + key).json().path("value").asText("absent");
  }

  String endpoints() {
    return " --endpoints http://127.0.0.1:" + node.port();
  }

  void assertShowsWithoutErrors(List<String> views) {
    for (String view : views) {
      page.go(view);
      page.awaitLoaded();
      assertEquals("", page.text(".problem"), view);
    }
    assertEquals(List.of(), page.requests().stream().filter(r -> r.matches("40[013] .*")).toList());
  }

  /** Asserts that a view has no fault in its layout, on a desktop and on a phone. */
  void assertFits(String view) throws IOException {
    assertShowsWithoutErrors(List.of(view));
    assertLooksRight(view);
  }

  /** {@code -Dconsole.pictures=true} also writes pictures to {@code target/console}. */
  static void assertLooksRight(String name) throws IOException {
    List<String> faults = new ArrayList<>();
    for (int width : List.of(DESKTOP_WIDTH, PHONE_WIDTH)) {
      page.layoutFaults(width).forEach(fault -> faults.add("at " + width + " px, " + fault));
      if (Boolean.getBoolean("console.pictures")) {
        Path directory = Files.createDirectories(Path.of("target/console"));
        Files.write(
            directory.resolve("%.100s-%s.png".formatted(name.replaceAll("\\W+", "-"), width)),
            page.count("dialog") > 0 ? browser.screenshot() : browser.screenshotOfPage());
      }
    }
    assertEquals(List.of(), faults, name);
  }

  JsonNode get(String target) throws IOException {
    return http.get(target).json();
  }
}
