package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the exact responses on which etcd's clients depend. The expected values were observed on
 * etcd 3.4.23.
 */
@Timeout(60)
class EtcdWireTest {
  private HttpTestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Returns the status and the response, without the ids in its header. */
  private String post(String path, String body) throws IOException {
    Response response = http.post(path, body);
    return response.status() + " " + withoutIdentities(response.text());
  }

  private static String withoutIdentities(String text) {
    return text.replaceAll("\"cluster_id\":\"[1-9]\\d*\",\"member_id\":\"[1-9]\\d*\",?", "")
        .replaceAll(",?\"raft_term\":\"[1-9]\\d*\"", "");
  }

  @Test
  void fieldsWithTheValueZeroAreOmitted() throws IOException {
    assertEquals(
        "200 {'header':{'revision':'1'}}", singleQuoted(post("/v3/kv/range", key("YQ=="))));
    assertEquals("200 {'header':{'revision':'2'}}", singleQuoted(post("/v3/kv/put", key("YQ=="))));
    assertEquals(
        "200 {'header':{'revision':'2'},'kvs':[{'key':'YQ==','create_revision':'2',"
            + "'mod_revision':'2','version':'1'}],'count':'1'}",
        singleQuoted(post("/v3/kv/range", key("YQ=="))));
    assertEquals(
        "200 {'header':{'revision':'2'},'kvs':[{'key':'YQ==','create_revision':'2',"
            + "'mod_revision':'2','version':'1'}],'count':'1'}",
        singleQuoted(post("/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}")));
  }

  private static String key(String base64) {
    return "{\"key\":\"" + base64 + "\"}";
  }

  private static String singleQuoted(String text) {
    return text.replace('"', '\'');
  }

  @Test
  void lenientInputIsAccepted() throws IOException {
    post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\",\"unknown\":[{}]}");
    String found = post("/v3/kv/range", key("YQ=="));
    assertEquals(
        found,
        post(
            "/v3/kv/range",
            "{\"key\":\"YQ==\",\"limit\":\"0\",\"sortOrder\":2,\"sort_target\":\"MOD\","
                + "\"range_end\":null,\"revision\":0,\"serializable\":false}"));
    Response response =
        http.post("/v3/kv/range", key("YQ=="), "Content-Type: application/x-www-form-urlencoded");
    assertEquals(found, "200 " + withoutIdentities(response.text()));
  }

  @Test
  void comparisonWithSeveralOperandsUsesThatOfItsTarget() throws IOException {
    post("/v3/kv/put", key("YQ=="));
    String compare = "{'key':'YQ==','target':'MOD','version':7,'mod_revision':2,'lease':7}";
    String response = post("/v3/kv/txn", ("{'compare':[" + compare + "]}").replace('\'', '"'));
    assertEquals("200 {'header':{'revision':'2'},'succeeded':true}", singleQuoted(response));
  }

  @Test
  void errorHasItsTextTwiceAndItsCode() throws IOException {
    assertEquals(
        "400 {'error':'etcdserver: key is not provided',"
            + "'message':'etcdserver: key is not provided','code':3}",
        singleQuoted(post("/v3/kv/range", "")));
    assertEquals(
        "404 {'error':'etcdserver: requested lease not found',"
            + "'message':'etcdserver: requested lease not found','code':5}",
        singleQuoted(post("/v3/lease/revoke", "{\"ID\":7}")));
    assertEquals(
        "400 {'error':'etcdserver: request is too large',"
            + "'message':'etcdserver: request is too large','code':3}",
        singleQuoted(
            post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + "YWFh".repeat(524_289) + "\"}")));
    assertEquals(
        "404 {'error':'Not Found','message':'Not Found','code':5}",
        singleQuoted(post("/v3/nothing", "")));
    assertEquals(404, http.get("/v3/kv/range").status());
  }

  /** This also holds when the HTTP server refuses the request before the gateway reads it. */
  @Test
  void tooLargeBodyIsRefusedInTheSameFormat() throws IOException {
    String response = post("/v3/kv/put", "x".repeat((2_304 << 10) + 1));
    assertTrue(
        response.endsWith("\"message\":\"etcdserver: request is too large\",\"code\":3}"),
        response);
  }

  @Test
  void operationsOfATransactionAreLimited() throws IOException {
    String get = "{\"request_range\":{\"key\":\"YQ==\"}},";
    assertEquals(200, http.post("/v3/kv/txn", success(get.repeat(128))).status());
    String tooMany = post("/v3/kv/txn", success(get.repeat(129)));
    assertTrue(tooMany.contains("etcdserver: too many operations in txn request"), tooMany);
    String nested = "{\"request_txn\":" + success(get.repeat(60)) + "},";
    assertEquals(200, http.post("/v3/kv/txn", success(nested.repeat(16))).status());
    assertEquals(tooMany, post("/v3/kv/txn", success(nested.repeat(17))));
    assertEquals(400, http.post("/v3/kv/txn", deep(9)).status());
    assertEquals(200, http.post("/v3/kv/txn", deep(8)).status());
  }

  private static String success(String operations) {
    return "{\"success\":[" + operations.substring(0, operations.length() - 1) + "]}";
  }

  private static String deep(int depth) {
    return depth == 1 ? "{}" : "{\"success\":[{\"request_txn\":" + deep(depth - 1) + "}]}";
  }

  @Test
  void messagesOfAStreamAreLimited() throws IOException {
    assertEquals(
        1_000, http.post("/v3/lease/keepalive", "{}".repeat(1_000)).text().lines().count());
    assertEquals(429, http.post("/v3/lease/keepalive", "{}".repeat(1_001)).status());
  }

  @Test
  void base64IsAcceptedInAllVariants() throws IOException {
    String[] variants = {"+/8=", "+/8", "-_8=", "-_8", "+/\\n8=", "+/8=\\r\\n", "-/8"};
    for (int i = 0; i < variants.length; i++) {
      String response = singleQuoted(post("/v3/kv/put", key(variants[i])));
      assertEquals("200 {'header':{'revision':'" + (i + 2) + "'}}", response, variants[i]);
    }
    assertEquals(
        "200 {'header':{'revision':'8'},'kvs':[{'key':'+/8=','create_revision':'2',"
            + "'mod_revision':'8','version':'7'}],'count':'1'}",
        singleQuoted(post("/v3/kv/range", key("+/8="))));
    for (String invalid : List.of("+", "+/8==", "+=/8", "+/8=+/8=", "+.8=")) {
      assertTrue(post("/v3/kv/put", key(invalid)).startsWith("400 "), invalid);
    }
  }

  @Test
  void emptyClusterHasASizeAndAnAuthRevision() throws IOException {
    JsonNode status = http.post("/v3/maintenance/status", "{}").json();
    assertEquals("4096", status.get("dbSize").asText());
    assertEquals("4096", status.get("dbSizeInUse").asText());
    assertEquals(
        "200 {'header':{'revision':'1'},'authRevision':'1'}",
        singleQuoted(post("/v3/auth/status", "{}")));
  }

  @Test
  void versionAndPathsAreThoseThatClientsExpect() throws IOException {
    assertEquals(
        "{'etcdserver':'3.5.24','etcdcluster':'3.5.0'}", singleQuoted(http.get("/version").text()));
    assertEquals("{'health':'true'}", singleQuoted(http.get("/health").text()));
    String response = post("/v3/kv/range", key("YQ=="));
    assertEquals(response, post("/v3beta/kv/range", key("YQ==")));
    assertEquals(response, post("/v3alpha/kv/range", key("YQ==")));
  }

  /** Clients assume that a lease is alive if the response has a TTL, even a TTL of zero. */
  @Test
  void renewalOfAnEndedLeaseReturnsNoTtl() throws IOException {
    assertEquals(
        "200 {'header':{'revision':'1'},'ID':'77','TTL':'2'}",
        singleQuoted(post("/v3/lease/grant", "{\"TTL\":1,\"ID\":77}")));
    Response renewed = http.post("/v3/lease/keepalive", "{\"ID\":77}{\"ID\":\"99\"}");
    assertEquals("chunked", renewed.header("Transfer-Encoding"));
    assertEquals(
        """
        {'result':{'header':{'revision':'1'},'ID':'77','TTL':'2'}}
        {'result':{'header':{'revision':'1'},'ID':'99'}}
        """,
        singleQuoted(withoutIdentities(renewed.text())));
    assertEquals(
        "200 {'header':{'revision':'1'},'ID':'99','TTL':'-1'}",
        singleQuoted(post("/v3/kv/lease/timetolive", "{\"ID\":99}")));
  }

  @Test
  void leaseWithoutAnIdGetsARandomOne() throws IOException {
    String id = http.post("/v3/lease/grant", "{\"TTL\":60}").json().get("ID").asText();
    assertTrue(Long.parseLong(id) > 0, id);
    assertEquals(
        "200 {'header':{'revision':'1'},'leases':[{'ID':'" + id + "'}]}",
        singleQuoted(post("/v3/lease/leases", "")));
  }

  @Test
  void keysOfALeaseAreDeletedWithIt() throws IOException {
    post("/v3/lease/grant", "{\"TTL\":60,\"ID\":5}");
    post("/v3/kv/put", "{\"key\":\"YQ==\",\"lease\":5}");
    assertTrue(post("/v3/kv/range", key("YQ==")).contains("\"lease\":\"5\""));
    assertEquals(
        "200 {'header':{'revision':'3'}}",
        singleQuoted(post("/v3/lease/revoke", "{\"ID\":\"5\"}")));
    assertEquals(
        "200 {'header':{'revision':'3'}}", singleQuoted(post("/v3/kv/range", key("YQ=="))));
    assertEquals(404, http.get("/v1/kv/a").status(), "both interfaces show the same state");
  }

  @Test
  void idOfAnEndedLeaseCanBeUsedAgain() throws IOException {
    String grant = "{\"TTL\":60,\"ID\":5}";
    assertEquals(200, http.post("/v3/lease/grant", grant).status());
    assertEquals(412, http.post("/v3/lease/grant", grant).status());
    post("/v3/lease/revoke", "{\"ID\":5}");
    assertEquals(200, http.post("/v3/lease/grant", grant).status());
    assertEquals(
        200,
        http.get("/v1/leases/00000000000000050").status(),
        "the id in Lockstep's own interface");
  }
}
