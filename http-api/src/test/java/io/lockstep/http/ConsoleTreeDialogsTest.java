package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.tree.Acl;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The dialogs for znodes and ZooKeeper sessions name what they act on, and fail if it has changed.
 */
class ConsoleTreeDialogsTest extends SharedNodeConsoleTestBase {
  @Test
  void revertToBeforeADeletionInSeveralRevisionsRestoresAllItsNodes() throws IOException {
    new TreeWriter(node).create("/big", "");
    for (int from = 0; from < 5_000; from += 1_000) {
      String nodes =
          IntStream.range(from, from + 1_000)
              .mapToObj(i -> "{'path':'/big/n" + i + "'}")
              .collect(Collectors.joining(","));
      post("/v1/tree/import", "{'nodes':[" + nodes + "]}");
    }
    long before = get("/v1/tree/nodes/big?limit=1").get("revision").asLong();
    open("tree/big");
    page.click("Delete subtree");
    page.confirm("Delete");
    assertEquals(before + 2, get("/v1/tree/nodes/").get("revision").asLong());

    page.go("tree/big?tab=history");
    page.click("Revert to before");
    page.awaitText("dialog", "It began in revision " + (before + 1), "creates 5,001 znodes");
    page.confirm("Revert");

    assertEquals(5_001, get("/v1/tree/nodes/big?limit=1").get("nodes").asInt());
  }

  @Test
  void revertToBeforeADeleteallLeavesAnotherDeletionAlone() throws IOException {
    TreeWriter client = new TreeWriter(node);
    for (String path : List.of("/all", "/all/wanted", "/all/app", "/all/app/a", "/all/app/b")) {
      client.create(path, "");
    }
    client.delete("/all/wanted");
    client.delete("/all/app/a");
    long middle = client.delete("/all/app/b");
    client.delete("/all/app");

    open("tree/all?tab=history");
    page.click("Revert to before revision " + middle);
    page.confirm("Revert");

    assertEquals(3, get("/v1/tree/nodes/all/app").get("nodes").asInt());
    assertEquals(404, http.get("/v1/tree/nodes/all/wanted").status());
  }

  @Test
  void editOfANodeThatWasDeletedAndCreatedAgainIsRefused() throws IOException {
    TreeWriter other = new TreeWriter(node);
    other.create("/again", "first");
    open("tree/again");
    page.click("Edit data");
    page.fill("textarea", "mine");
    other.delete("/again");
    other.create("/again", "theirs");

    page.click("Save");

    page.awaitText("dialog", "deleted the znode and created it again", "+theirs", "+mine");
    assertEquals("theirs", get("/v1/tree/nodes/again").get("data").asText());
    page.confirm("Overwrite");
    assertEquals("mine", get("/v1/tree/nodes/again").get("data").asText());
  }

  @Test
  void deletionThatStopsHalfwaySaysSoAndIsRevertedWhole() throws IOException {
    TreeWriter other = new TreeWriter(node);
    for (String path : List.of("/half", "/half/kept", "/half/sibling", "/half/tree")) {
      other.create(path, "old");
    }
    for (int folder = 0; folder < 10; folder++) {
      String parent = "/half/tree/f" + folder;
      other.create(parent, "");
      String nodes =
          IntStream.range(0, 1_000)
              .mapToObj(i -> "{'path':'" + parent + "/n" + i + "'}")
              .collect(Collectors.joining(","));
      post("/v1/tree/import", "{'nodes':[" + nodes + "]}");
    }
    open("tree/half/tree");
    page.click("Delete subtree");
    page.awaitText("dialog", "10,011 znodes");
    other.set("/half/tree", "new");
    other.set("/half/sibling", "new");
    other.delete("/half/kept");
    page.click("Delete");
    page.awaitMatch("dialog .problem", "has stopped after [1-9],\\d{3} znodes");
    page.confirm("Cancel");

    page.go("tree/half?tab=history");
    page.click("Revert to before");
    page.awaitText("dialog", "This deletion took several revisions");
    page.confirm("Revert");

    JsonNode tree = get("/v1/tree/nodes/half/tree?limit=1");
    assertEquals(10_011, tree.get("nodes").asInt());
    assertEquals("new", tree.get("data").asText());
  }

  @Test
  void revertToBeforeADeletionLeavesLaterChangesOfSiblingsAlone() throws IOException {
    TreeWriter client = new TreeWriter(node);
    for (String path : List.of("/two", "/two/gone", "/two/other", "/two/sibling")) {
      client.create(path, "old");
    }
    long deletion = client.delete("/two/gone");
    TreeWriter other = new TreeWriter(node);
    other.set("/two/sibling", "new");
    other.delete("/two/other");
    open("tree/two?tab=history");
    page.click("Revert to before revision " + deletion);
    page.confirm("Revert");
    assertEquals("old", get("/v1/tree/nodes/two/gone").get("data").asText());
    assertEquals("new", get("/v1/tree/nodes/two/sibling").get("data").asText());
    assertEquals(404, http.get("/v1/tree/nodes/two/other").status());
  }

  @Test
  void sessionThatHasAnotherNodeIsNotRemoved() throws IOException {
    TreeWriter client = new TreeWriter(node);
    open("tree?tab=sessions&session=" + client.id());
    page.click("Remove session");
    page.awaitText("dialog", "0 ephemeral znodes");
    client.createEphemeral("/won", Acl.OPEN.entries());

    page.click("Remove session");

    page.awaitText("dialog", "nothing was done", "/won");
    assertFalse(get("/v1/tree/sessions/" + client.id()).get("removed").asBoolean());
  }
}
