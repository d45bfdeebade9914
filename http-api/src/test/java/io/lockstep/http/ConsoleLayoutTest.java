package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.http.fixture.BusyCluster;
import io.lockstep.http.tree.TreeWriter;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the layout of each view and dialog on a desktop and on a phone. With {@code
 * -Dconsole.pictures=true}, it writes a picture of each to {@code target/console}.
 */
class ConsoleLayoutTest extends ConsoleTestBase {
  private static BusyCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new BusyCluster();
    browser.preferColors("light");
    page.open(cluster.node(), "sign-in");
    page.signIn(cluster.administrator());
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The address               | Elements that the view must show
          overview                    | .chart canvas; .brief li; .warning; td .name
          keys/shop/                  | .folder; .timeline .diff
          keys/shop/?key=shop/config  | pre; .timeline li + li
          keys/shop/?key=shop/logo    | .Hex; .timeline .diff
          changes?since=all           | .timeline li + li; .diff mark
          locks                       | tbody tr + tr; .lane i; .warning
          locks/deploy/payments       | [aria-label=Queue] td; .lane .forced
          elections                   | td; .lane i
          elections/orders-db/primary | [aria-label=Queue] td; pre; .lane i
          semaphores                  | td; .lane i
          semaphores/ci/builders      | [aria-label=Holders] tr + tr; .lane i
          jobs                        | tr + tr .strip
          jobs/billing/invoices       | .strip i; tr + tr
          shards                      | tr + tr
          ids                         | [aria-label=Sequences] .meter
          tree/kafka                  | .facts; pre; tr + tr
          tree/kafka?tab=sizes        | tr + tr
          tree/kafka?tab=history      | .timeline li + li; .diff
          tree/kafka/lock?tab=holders | [aria-label=Waiters] td
          tree?tab=sessions           | tr + tr
          leases                      | tr + tr; td .badge
          usage                       | [aria-label=Prefixes] .meter; [aria-label=Users] .meter
          users                       | tr + tr
          users/billing-service       | [aria-label=Tokens] td
          roles                       | td li + li
          sign-in                     | .sign-in
          """)
  void viewLooksRight(String view, String elements) throws IOException {
    page.go(view);
    awaitElements(elements);
    assertLooksRight(view);
  }

  @Test
  void groupWithAFailedShardLooksRight() throws IOException {
    cluster.failShard();
    page.go("shards/orders");
    awaitElements(".shard-grid; [aria-label=Failures]; .brief li");
    assertLooksRight("shards/orders");
  }

  @Test
  void leaseLooksRight() throws IOException {
    page.go("leases/" + cluster.lease());
    awaitElements(".facts .badge; .entries li");
    assertLooksRight("lease");
  }

  @ParameterizedTest(name = "{1} in {0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The address              | The button              | What the dialog must show
          overview                   | Make leader             | code
          keys/shop/                 | New key                 | textarea
          keys/shop/?key=shop/config | Edit                    | textarea
          keys/shop/?key=shop/config | Delete                  | .diff
          changes/shop/?since=all    | Undo                    | .preview .diff
          changes/shop/?since=all    | Revert folder to before | .preview .diff
          locks/deploy/payments      | Release by force        | input
          locks/storage/failover     | End the delay           | input
          ids                        | Set                     | input
          shards/orders              | Drain                   | b
          shards/refunds             | Delete                  | code
          shards/orders              | Resize                  | .choices
          shards/orders              | Remove                  | code
          tree/kafka                 | Edit data               | textarea
          tree/kafka/config          | Delete subtree          | li
          tree/kafka?tab=history     | Revert to before        | .preview li
          tree?tab=sessions          | Remove session          | .preview li
          users/billing-service      | Edit                    | .choices
          users/billing-service      | New token               | .fields
          users/billing-service      | Delete                  | .text
          users/billing-service      | Revoke                  | code
          roles                      | Edit billing            | .permissions li + li
          roles                      | Delete billing          | li + li
          """)
  void dialogLooksRight(String view, String button, String elements) throws IOException {
    page.go(view);
    page.awaitLoaded();
    page.click(button);
    try {
      awaitElements("dialog " + elements);
      assertLooksRight(view + " " + button);
    } finally {
      closeDialog();
    }
  }

  @Test
  void dialogThatOverwritesAKeyLooksRight() throws IOException {
    cluster.setRelay("smtp1.example.com");
    page.go("keys/mail/?key=mail/relay");
    page.click("Edit");
    cluster.setRelay("email-smtp.eu-west-1.mail.example.com");
    assertOverwriteLooksRight("key", "{\"host\":\"smtp2.example.com\",\"port\":465}");
  }

  @Test
  void dialogThatOverwritesANodeLooksRight() throws IOException {
    TreeWriter rival = new TreeWriter(cluster.node());
    rival.create("/solr", "{\"urlScheme\":\"http\"}");
    page.go("tree/solr");
    page.click("Edit data");
    rival.set("/solr", "{\"urlScheme\":\"https\"}");
    assertOverwriteLooksRight("node", "{\"urlScheme\":\"http\",\"maxCoresPerNode\":4}");
  }

  private static void assertOverwriteLooksRight(String name, String value) throws IOException {
    try {
      browser.resize(PHONE_WIDTH);
      page.await("innerWidth === " + PHONE_WIDTH);
      page.fill("dialog textarea", value);
      page.click("Save");
      page.awaitText("dialog", "Your value replaces theirs", "nothing was saved", "Overwrite");
      page.await(
          "{ const bottom = (of) => document.querySelector(of).getBoundingClientRect().bottom;"
              + " bottom('dialog footer') <= bottom('dialog') }");
      assertLooksRight("Overwrite " + name);
    } finally {
      closeDialog();
    }
  }

  private static void closeDialog() {
    browser.run("document.querySelector('dialog')?.close()");
    page.await("!document.querySelector('dialog')");
  }

  @Test
  void chartsStayLevelIfALegendWraps() {
    page.go("overview");
    awaitElements(".chart canvas");
    browser.resize(DESKTOP_WIDTH);
    page.await("innerWidth === " + DESKTOP_WIDTH);
    addStyle(".legend span { flex-basis: 100% }");
    String tops =
        browser.run(
            "[...document.querySelectorAll('.chart')]"
                + ".map(chart => Math.round(chart.getBoundingClientRect().top)).join('\\n')");
    browser.run("document.adoptedStyleSheets = []");

    assertEquals(1, tops.lines().distinct().count(), tops);
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          .timeline { display: grid; grid-template-columns: 220px 1fr }     | not below the previous
          .event .name { margin-left: -40px }                               | overlaps
          .diff { height: 8px }                                             | cut off
          .event .badge { width: 20px }                                     | sticks out
          .title { min-width: 200vw }                                       | scrolls sideways
          .command code span { display: block; width: 0; text-wrap: wrap }  | on two lines
          """)
  void checkFindsABrokenStyle(String rule, String fault) {
    page.go("changes?since=all");
    awaitElements(".timeline li + li");
    addStyle(rule);
    List<String> faults = page.layoutFaults(DESKTOP_WIDTH);
    browser.run("document.adoptedStyleSheets = []");

    assertTrue(faults.stream().anyMatch(found -> found.startsWith(fault)), faults.toString());
  }

  private static void addStyle(String rule) {
    browser.run(
        "document.adoptedStyleSheets = [new CSSStyleSheet()];"
            + " document.adoptedStyleSheets[0].replaceSync('%s')".formatted(rule));
  }

  private static void awaitElements(String selectors) {
    for (String selector : selectors.split(";", -1)) {
      page.await("!!document.querySelector('" + selector + "')");
    }
    page.awaitLoaded();
  }
}
