package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/** Makes a single node return the responses that depend on its state. */
final class StateScript {
  private static final String NO_LEASE = "0000000000000001ffff";
  private static final String SHORT_TIMEOUT = "Request-Timeout: 100ms";

  private final Contract contract;
  private final HttpTestNode node;
  private final RawHttpClient http;
  private String endedLease = "";

  StateScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
    this.http = node.client();
  }

  void run() throws Exception {
    leases();
    keys("app/config", "/v1/kv/app/config?");
    keys("b64/config", "/v1/kv?key_b64=" + base64("b64/config") + "&");
    byPath();
    byBase64();
    transactions();
    counters();
    batches();
    new RevertScript(contract, node).run();
    locks();
    multiLocks();
    semaphores();
    elections();
    fencesAndLatches();
    new JobScript(contract, node).run();
    backupSchedules();
    sequences();
    new ShardScript(contract, node).run();
    // The script fills the quota, which would compact the long history of this node.
    try (HttpTestNode other = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      new TreeScript(contract, other).run();
    }
    lists();
    requests();
    signatures();
    watches();
    changes();
    operations();
    limits();
    compactedRevisions();
    exhaustedQuota();
  }

  private Response request(int status, String method, String target, String body, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, body, headers);
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }

  /** Lists the objects that the earlier steps have left. */
  private void lists() throws IOException {
    String[] kinds = {
      "locks", "elections", "semaphores", "latches", "once", "fences", "ids", "worker-ids", "shards"
    };
    for (String kind : kinds) {
      request(200, "GET", "/v1/" + kind, "");
      request(200, "GET", "/v1/" + kind + "?limit=1&consistency=stale", "");
      request(504, "GET", "/v1/" + kind + "?min_revision=99999", "", SHORT_TIMEOUT);
    }
    request(200, "GET", "/v1/locks?prefix=a&held_over=1h&waiting", "");
    request(200, "GET", "/v1/leases?mine", "");
  }

  private void limits() throws IOException {
    request(200, "POST", "/v1/cluster/limits", "{\"idle_lock_age_max\":\"2h\"}");
    request(200, "GET", "/v1/cluster/limits", "");
    request(504, "GET", "/v1/cluster/limits?min_revision=99999", "", SHORT_TIMEOUT);
    request(504, "GET", "/v1/auth?min_revision=99999", "", SHORT_TIMEOUT);
    request(504, "GET", "/v1/backup?min_revision=99999", "", SHORT_TIMEOUT);
  }

  private void leases() throws IOException {
    String lease = grant("15s");
    endedLease = grant("15s");
    request(200, "POST", "/v1/leases/" + lease + ":renew", "");
    request(201, "PUT", "/v1/kv/on-lease?lease=" + lease, "x");
    request(200, "PUT", "/v1/kv/on-lease?lease=" + lease, "x");
    request(200, "GET", "/v1/leases/" + lease + "?attached", "");
    request(200, "GET", "/v1/leases/" + lease + "?consistency=stale", "");
    request(200, "GET", "/v1/leases?limit=1", "");
    request(200, "GET", "/v1/leases?label=host=db1", "");
    request(200, "DELETE", "/v1/leases/" + endedLease, "");
    for (String verb : new String[] {"GET ", "DELETE ", "POST :renew"}) {
      String method = verb.substring(0, verb.indexOf(' '));
      String suffix = verb.substring(verb.indexOf(' ') + 1);
      request(410, method, "/v1/leases/" + endedLease + suffix, "");
      request(404, method, "/v1/leases/" + NO_LEASE + suffix, "");
    }
    String ids = "[\"" + lease + "\",\"" + endedLease + "\",\"" + NO_LEASE + "\"]";
    request(200, "POST", "/v1/leases:renew", "{\"ids\":" + ids + "}");
    request(504, "GET", "/v1/leases?min_revision=99999", "", SHORT_TIMEOUT);
    request(504, "GET", "/v1/leases/" + lease + "?min_revision=99999", "", SHORT_TIMEOUT);
  }

  private String grant(String ttl) throws IOException {
    String body = "{\"ttl\":\"" + ttl + "\",\"labels\":{\"host\":\"db1\"}}";
    return request(201, "POST", "/v1/leases", body).json().get("id").asText();
  }

  /** Sends the requests that work with both forms of a key's name: as a path and in Base64. */
  private void keys(String key, String target) throws IOException {
    request(201, "PUT", target, "blue");
    Response put = request(200, "PUT", target, "green");
    request(200, "GET", target, "");
    request(200, "HEAD", target, "");
    request(200, "GET", target + "raw", "");
    request(200, "GET", target + "prefix", "");
    request(200, "GET", target + "prefix", "", "Accept: application/x-ndjson");
    request(200, "GET", target + "keys&delimiter=/", "");
    request(200, "GET", target + "consistency=stale", "");
    request(200, "GET", target + "max_staleness=1h", "");
    request(504, "GET", target + "min_revision=99999", "", SHORT_TIMEOUT);
    request(204, "GET", target + "since=" + put.header("Lockstep-Revision"), "");
    request(304, "GET", target, "", "If-None-Match: *");
    request(412, "GET", target, "", "If-Match: \"1\"");
    request(422, "GET", target + "at_revision=99999", "");
    request(404, "PUT", target + "lease=" + NO_LEASE, "x");
    request(410, "PUT", target + "lease=" + endedLease, "x");
    request(412, "PUT", target + "if_revision=1", "x");
    request(412, "PUT", target + "if_revision=1&return=current", "x");
    request(412, "PUT", target, "x", "If-None-Match: *");
    for (String guard : List.of("If-Lock", "If-Leader", "If-Permit", "If-Claim")) {
      request(412, "PUT", target, "x", guard + ": backup;token=7");
    }
    request(422, "PUT", target + "ttl=1ms", "x");
    request(412, "DELETE", target + "if_revision=1", "");
    request(200, "DELETE", target, "");
    request(404, "GET", target, "");
    request(404, "GET", target + "consistency=stale", "");
    request(404, "DELETE", target, "");
    request(412, "PUT", target, "x", "If-Match: *");
    request(201, "PUT", target + "ttl=1h", "\u0000bytes", "Idempotency-Key: put-" + key);
    request(201, "PUT", target + "ttl=1h", "\u0000bytes", "Idempotency-Key: put-" + key);
    request(422, "PUT", target + "ttl=1h", "other", "Idempotency-Key: put-" + key);
    request(200, "DELETE", target + "prefix", "");
  }

  private void byPath() throws IOException {
    http.put("/v1/kv/sessions/ann?ttl=1h", "x");
    http.put("/v1/kv/for-ever", "x");
    request(200, "POST", "/v1/touch/sessions/ann", "");
    request(404, "POST", "/v1/touch/sessions/bob", "");
    request(409, "POST", "/v1/touch/for-ever", "");
    request(412, "POST", "/v1/touch/sessions/ann", "", "If-Lock: nobody;token=1");
    request(422, "DELETE", "/v1/kv/" + "k".repeat(8193), "");
    http.call("PUT", "/v1/kv/%ff%fe", new byte[] {(byte) 0xff});
    request(200, "GET", "/v1/kv/%ff%fe", "");
    request(200, "GET", "/v1/kv/%ff?keys", "");
    request(200, "GET", "/v1/kv/%ff?prefix", "");
    request(200, "PUT", "/v1/kv/%ff%fe", "x", "Content-Type: application/json");
    request(200, "GET", "/v1/kv/%ff%fe", "");
  }

  private void byBase64() throws IOException {
    request(200, "POST", "/v1/touch?key_b64=" + base64("sessions/ann"), "");
    request(404, "POST", "/v1/touch?key_b64=" + base64("sessions/bob"), "");
    request(409, "POST", "/v1/touch?key_b64=" + base64("for-ever"), "");
    request(
        412, "POST", "/v1/touch?key_b64=" + base64("sessions/ann"), "", "If-Lock: nobody;token=1");
    request(422, "DELETE", "/v1/kv?prefix", "");
  }

  private void transactions() throws IOException {
    String steps =
        "{\"if\":[{\"key\":\"none\",\"exists\":false},{\"prefix\":\"none/\",\"empty\":true},"
            + "{\"fence\":\"none\",\"token\":0},{\"lease\":\""
            + endedLease
            + "\",\"alive\":false}],"
            + "\"then\":[{\"put\":\"t/a\",\"value\":\"x\"},"
            + "{\"put\":\"t/b\",\"value\":\"y\",\"ttl\":\"1h\"},"
            + "{\"add\":\"t/n\",\"delta\":5},{\"get\":\"t/a\"},{\"get\":\"none\"},"
            + "{\"get\":\"t/\",\"prefix\":true},{\"get\":\"t/\",\"prefix\":true,\"keys\":true},"
            + "{\"delete\":\"t/c\"},{\"delete\":\"u/\",\"prefix\":true}],"
            + "\"else\":[{\"get\":\"t/a\"}]}";
    request(200, "POST", "/v1/txn", steps, "Idempotency-Key: txn-1");
    request(200, "POST", "/v1/txn", steps, "Idempotency-Key: txn-1");
    String falseCondition = "{\"if\":[{\"key\":\"none\",\"exists\":true}],";
    request(200, "POST", "/v1/txn", falseCondition + "\"then\":[],\"else\":[{\"get\":\"t/a\"}]}");
    request(409, "POST", "/v1/txn", falseCondition + "\"then\":[]}");
    request(409, "POST", "/v1/txn", "{\"then\":[{\"add\":\"t/a\",\"delta\":1}]}");
    String put = "{\"then\":[{\"put\":\"a\",\"value\":\"x\",\"lease\":\"";
    request(404, "POST", "/v1/txn", put + NO_LEASE + "\"}]}");
    request(410, "POST", "/v1/txn", put + endedLease + "\"}]}");
    request(412, "POST", "/v1/txn", "{\"then\":[]}", "If-Lock: backup;token=7");
    String samePut = "{\"put\":\"a\",\"value\":\"x\"}";
    request(422, "POST", "/v1/txn", "{\"then\":[" + samePut + "," + samePut + "]}");
  }

  private void counters() throws IOException {
    String add = "/v1/counters/hits:add";
    request(200, "POST", add, "{\"delta\":5}");
    request(412, "POST", add + "?if_revision=1", "{\"delta\":5}");
    request(422, "POST", add, "{\"delta\":\"" + Long.MAX_VALUE + "\"}");
    request(409, "POST", "/v1/counters/t/a:add", "{\"delta\":5}");
  }

  private void locks() throws Exception {
    String lock = "/v1/locks/backup";
    request(200, "GET", lock, "");
    Response grant = request(200, "POST", lock + ":acquire", "{\"ttl\":\"1h\",\"owner\":\"a\"}");
    String token = "{\"token\":" + grant.json().get("token").asLong() + "}";
    String lease = "{\"lease\":" + grant.json().get("lease") + "}";
    request(423, "POST", lock + ":acquire", "{}");
    request(409, "POST", lock + ":acquire", "{\"mode\":\"shared\"," + lease.substring(1));
    request(404, "POST", lock + ":acquire", "{\"lease\":\"" + NO_LEASE + "\"}");
    request(410, "POST", lock + ":acquire", "{\"lease\":\"" + endedLease + "\"}");
    holder(lock, "release", token, lease);
    tickets(lock, ":acquire", "{\"keep\":true}");
    request(409, "DELETE", lock + "?force=true&reason=x&token=7", "");
    request(200, "GET", lock + "?history", "");
    try (RawHttpClient.Connection waiter = http.connect()) {
      waiter.send("POST", lock + ":acquire", "{\"wait\":\"10s\"}".getBytes(UTF_8));
      Waiting.until(
          "the request waits", () -> http.get(lock).json().get("queue_length").asInt() == 1);
      request(200, "GET", lock, "");
      request(200, "POST", lock + ":release", token);
      contract.expect(200, "POST", lock + ":acquire", waiter.answer(false));
    }
    request(200, "POST", lock + ":release", token);
    for (int i = 0; i < 2; i++) {
      request(200, "POST", "/v1/locks/many:acquire", "{\"mode\":\"shared\"}");
    }
    request(200, "GET", "/v1/locks/many", "");
    request(200, "DELETE", "/v1/locks/many?force=true&reason=x", "", "Idempotency-Key: force");
    request(200, "GET", "/v1/locks/many?history", "");
    request(504, "GET", lock + "?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/locks/" + "k".repeat(1025), "");
  }

  /** Requests for several locks together. */
  private void multiLocks() throws IOException {
    String acquire = "/v1/locks:acquire";
    String names = "{\"names\":[\"x\",\"y\"]";
    Response grant = request(200, "POST", acquire, names + ",\"ttl\":\"1h\"}");
    String lease = ",\"lease\":" + grant.json().get("lease") + "}";
    request(200, "POST", acquire, names + lease);
    request(423, "POST", acquire, names + "}");
    request(409, "POST", acquire, "{\"names\":[\"y\",\"z\"]" + lease);
    request(404, "POST", acquire, names + ",\"lease\":\"" + NO_LEASE + "\"}");
    request(410, "POST", acquire, names + ",\"lease\":\"" + endedLease + "\"}");
    request(422, "POST", acquire, names + ",\"mode\":\"shared\"}");
    String kept = "{\"names\":[\"w\",\"x\"],\"keep\":true}";
    String ticket = request(202, "POST", acquire, kept).header("Location");
    request(202, "GET", ticket, "");
    request(200, "GET", "/v1/locks/w", "");
    request(423, "POST", "/v1/locks/w:acquire", "{}");
    request(200, "DELETE", ticket, "");
    String token = "{\"token\":" + grant.json().get("token") + "}";
    request(200, "POST", "/v1/locks/y:release", token);
  }

  /** Sends requests for tickets. The caller ensures that the ticket has to wait. */
  private void tickets(String target, String verb, String body) throws IOException {
    String unknown = target + "?ticket=t-0000000000000001ffffff";
    request(404, "GET", unknown, "");
    request(404, "DELETE", unknown, "");
    String ticket = request(202, "POST", target + verb, body).header("Location");
    request(202, "GET", ticket, "");
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send("GET", ticket, new byte[0], "Accept: text/event-stream");
      contract.expect(200, "GET", ticket, connection.head());
    }
    request(200, "DELETE", ticket, "");
    request(410, "DELETE", ticket, "");
    request(410, "GET", ticket, "");
  }

  private void semaphores() throws Exception {
    String semaphore = "/v1/semaphores/api";
    request(200, "GET", semaphore, "");
    String acquire = semaphore + ":acquire";
    Response grant = request(200, "POST", acquire, "{\"permits\":2,\"limit\":2,\"ttl\":\"1h\"}");
    String token = "{\"token\":" + grant.json().get("token").asLong() + "}";
    String lease = "{\"lease\":" + grant.json().get("lease") + "}";
    request(423, "POST", acquire, "{\"limit\":2}");
    request(409, "POST", acquire, "{\"limit\":3}");
    request(404, "POST", acquire, "{\"limit\":2,\"lease\":\"" + NO_LEASE + "\"}");
    request(410, "POST", acquire, "{\"limit\":2,\"lease\":\"" + endedLease + "\"}");
    holder(semaphore, "release", token, lease);
    request(409, "DELETE", semaphore + "?force=true&reason=x&token=7", "");
    tickets(semaphore, ":acquire", "{\"limit\":2,\"keep\":true}");
    try (RawHttpClient.Connection waiter = http.connect()) {
      waiter.send("POST", acquire, "{\"limit\":2,\"wait\":\"10s\"}".getBytes(UTF_8));
      Waiting.until(
          "the request waits", () -> http.get(semaphore).json().get("queue_length").asInt() == 1);
      request(200, "GET", semaphore, "");
      request(200, "POST", semaphore + ":release", lease);
      contract.expect(200, "POST", acquire, waiter.answer(false));
    }
    request(504, "GET", semaphore + "?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/semaphores/" + "k".repeat(1025), "");
  }

  /** Sends the holder's requests that locks, semaphores and elections have in common. */
  private void holder(String target, String release, String token, String lease)
      throws IOException {
    request(200, "POST", target + ":renew", token);
    request(200, "POST", target + ":renew", lease);
    request(404, "POST", target + ":renew", "{\"lease\":\"" + NO_LEASE + "\"}");
    request(410, "POST", target + ":renew", "{\"lease\":\"" + endedLease + "\"}");
    request(409, "POST", target + ":renew", "{\"token\":7}");
    request(409, "POST", target + ":" + release, "{\"token\":7}");
  }

  private void elections() throws Exception {
    String election = "/v1/elections/scheduler";
    request(404, "GET", election, "");
    String first = "{\"ttl\":\"1h\",\"value\":\"http://a\",\"owner\":\"n1\",\"priority\":1}";
    Response won = request(200, "POST", election + ":campaign", first);
    long token = won.json().get("token").asLong();
    String tokenField = "{\"token\":" + token;
    String lease = "{\"lease\":" + won.json().get("lease") + "}";
    request(423, "POST", election + ":campaign", "{}");
    request(404, "POST", election + ":campaign", "{\"lease\":\"" + NO_LEASE + "\"}");
    request(410, "POST", election + ":campaign", "{\"lease\":\"" + endedLease + "\"}");
    holder(election, "resign", tokenField + "}", lease);
    request(409, "DELETE", election + "?force=true&reason=x&token=7", "");
    tickets(election, ":campaign", "{\"keep\":true}");
    request(200, "POST", election + ":proclaim", tokenField + ",\"value\":\"http://b\"}");
    request(409, "POST", election + ":proclaim", "{\"token\":7,\"value\":\"\"}");
    request(404, "POST", election + ":transfer", tokenField + ",\"to\":\"n2\"}");
    request(409, "POST", election + ":transfer", "{\"token\":7,\"to\":\"n2\"}");
    try (RawHttpClient.Connection candidate = http.connect()) {
      byte[] second = "{\"owner\":\"n2\",\"ttl\":\"1h\",\"wait\":\"10s\"}".getBytes(UTF_8);
      candidate.send("POST", election + ":campaign", second);
      Waiting.until(
          "the candidate waits", () -> http.get(election).json().get("queue_length").asInt() == 1);
      request(200, "GET", election, "");
      request(200, "POST", election + ":transfer", tokenField + ",\"to\":\"n2\"}");
      Response elected = candidate.answer(false);
      contract.expect(200, "POST", election + ":campaign", elected);
      String resign = "{\"token\":" + elected.json().get("token").asLong() + "}";
      request(200, "POST", election + ":resign", resign);
    }
    request(204, "GET", election + "?since=" + node.coordinator.view().revision(), "");
    request(410, "GET", election + "?since=1&epoch=2", "");
    request(504, "GET", election + "?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/elections/" + "k".repeat(1025), "");
  }

  /** Requests for signed grants. */
  private void signatures() throws IOException {
    signature("/v1/locks/signed", "acquire", "release", "");
    signature("/v1/elections/signed", "campaign", "resign", "");
    signature("/v1/semaphores/signed", "acquire", "release", ",\"limit\":1");
    String keys = "/.well-known/jwks.json";
    request(200, "GET", keys, "");
    request(200, "GET", keys + "?consistency=stale", "");
    request(504, "GET", keys + "?min_revision=99999", "", SHORT_TIMEOUT);
  }

  private void signature(String target, String verb, String release, String otherFields)
      throws IOException {
    String signed = "\"signed\":true";
    Response grant = request(200, "POST", target + ":" + verb, "{" + signed + otherFields + "}");
    String token = "{\"token\":" + grant.json().get("token").asLong();
    request(200, "POST", target + ":renew", token + "," + signed + "}");
    request(200, "POST", target + ":" + release, token + "}");
    String unrelatedLease = "{\"lease\":\"" + grant("15s") + "\",";
    request(409, "POST", target + ":renew", unrelatedLease + signed + "}");
  }

  private void batches() throws IOException {
    String call = "{\"method\":\"GET\",\"path\":\"/v1/kv/app/config?raw\"}";
    String one = "{\"calls\":[" + call + "]}";
    request(200, "POST", "/v1/batch", one);
    request(200, "POST", "/v1/batch", one, "Accept: application/x-ndjson");
    request(422, "POST", "/v1/batch", "{\"calls\":[" + (call + ",").repeat(128) + call + "]}");
  }

  private void fencesAndLatches() throws IOException {
    String fence = "/v1/fences/s3-bucket";
    request(200, "GET", fence, "");
    request(200, "POST", fence + ":advance", "{\"token\":47}");
    request(409, "POST", fence + ":advance", "{\"token\":46}");
    request(504, "GET", fence + "?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/fences/" + "k".repeat(1025), "");
    String latch = "/v1/latches/ready";
    request(404, "GET", latch, "");
    request(404, "DELETE", latch, "");
    request(202, "POST", latch + ":arrive", "{\"parties\":2,\"id\":\"w1\",\"wait\":\"1ms\"}");
    request(200, "GET", latch, "");
    request(200, "POST", latch + ":arrive", "{\"parties\":2,\"id\":\"w2\"}");
    request(409, "POST", latch + ":arrive", "{\"parties\":3,\"id\":\"w3\"}");
    request(200, "DELETE", latch, "");
    request(504, "GET", latch + "?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/latches/" + "k".repeat(1025), "");
  }

  private void backupSchedules() throws IOException {
    String schedule = "/v1/backup-schedules/default";
    Response claimed = request(200, "POST", schedule + ":claim", "{\"every\":\"366d\"}");
    String report = "{\"token\":" + claimed.json().get("token") + ",\"state\":";
    request(200, "POST", schedule + ":report", report + "\"retrying\",\"reason\":\"a\"}");
    String saved = "\"saved\",\"revision\":1,\"time_ms\":1,\"place\":\"a\"}";
    request(200, "POST", schedule + ":report", report + saved);
    request(409, "POST", schedule + ":report", report + "\"working\"}");
    request(422, "POST", schedule + ":claim", "{\"every\":\"1ms\"}");
    request(200, "GET", "/v1/cluster", "");
    request(200, "GET", schedule, "");
    request(422, "GET", schedule + "X", "");
    request(504, "GET", schedule + "?min_revision=99999", "", "Request-Timeout: 100ms");
    request(200, "DELETE", schedule, "");
    request(404, "GET", schedule, "");
    request(404, "DELETE", schedule, "");
    for (int i = 0; i <= 16; i++) {
      request(i < 16 ? 200 : 422, "POST", schedule + i + ":claim", "{\"every\":\"1h\"}");
    }
    for (int i = 0; i < 16; i++) {
      request(200, "DELETE", schedule + i, "");
    }
  }

  private void sequences() throws IOException {
    new SequenceScript(contract, node).run();
    String lease = "/v1/worker-ids/snowflake:lease";
    request(404, "DELETE", "/v1/worker-ids/snowflake", "");
    Response leased = request(200, "POST", lease, "{\"bits\":1}");
    request(409, "DELETE", "/v1/worker-ids/snowflake", "");
    request(200, "DELETE", "/v1/leases/" + leased.json().get("lease").asText(), "");
    request(200, "DELETE", "/v1/worker-ids/snowflake", "");
    request(200, "POST", lease, "{\"bits\":1}");
    request(200, "POST", lease, "{\"bits\":1}");
    request(429, "POST", lease, "{\"bits\":1}");
    request(409, "POST", lease, "{\"bits\":10}");
  }

  private void requests() throws IOException {
    http.put("/v1/kv/refused?if_revision=1", "x", "Idempotency-Key: refused");
    http.post("/v1/locks/noted:acquire", "{}", "Idempotency-Key: noted");
    request(200, "GET", "/v1/requests/put-app/config", "");
    request(200, "GET", "/v1/requests/refused", "");
    request(200, "GET", "/v1/requests/noted", "");
    request(404, "GET", "/v1/requests/never", "");
    request(504, "GET", "/v1/requests/never?min_revision=99999", "", SHORT_TIMEOUT);
  }

  private void changes() throws IOException {
    for (String target : new String[] {"/v1/changes/app/config?", "/v1/changes?key_b64=YQ&"}) {
      request(200, "GET", target + "prefix&limit=1&consistency=stale", "");
      request(504, "GET", target + "min_revision=99999", "", SHORT_TIMEOUT);
    }
    request(422, "GET", "/v1/changes/" + "k".repeat(8193), "");
    request(422, "GET", "/v1/changes", "");
  }

  private void watches() throws IOException {
    for (String target :
        new String[] {
          "/v1/watch/app/?prefix&initial",
          "/v1/watch/backup?kind=lock",
          "/v1/watch/app/?prefix&from=3",
          "/v1/watch?key_b64=YQ"
        }) {
      for (String accept : new String[] {"text/event-stream", "application/x-ndjson"}) {
        try (RawHttpClient.Connection connection = http.connect()) {
          connection.send("GET", target, new byte[0], "Accept: " + accept);
          contract.expect(200, "GET", target, connection.head());
        }
      }
    }
    String watch = "{\"id\":\"a\",\"key\":\"app\"}";
    watchSeveral(200, "{\"watches\":[" + watch + "]}");
    watchSeveral(422, "{\"watches\":[{\"id\":\"a\",\"key\":\"" + "k".repeat(8193) + "\"}]}");
    request(422, "GET", "/v1/watch", "");
    request(410, "GET", "/v1/watch/app?epoch=2", "");
    request(410, "GET", "/v1/watch?key_b64=YQ&epoch=2", "");
    request(410, "POST", "/v1/watch?epoch=2", "{\"watches\":[" + watch + "]}");
    request(410, "GET", "/v1/kv/app?since=1&epoch=2", "");
    request(410, "GET", "/v1/kv?key_b64=YQ&since=1&epoch=2", "");
    request(422, "GET", "/v1/watch/" + "k".repeat(8193), "");
  }

  private void watchSeveral(int status, String body) throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send("POST", "/v1/watch", body.getBytes(UTF_8));
      contract.expect(status, "POST", "/v1/watch", connection.answerOrStreamHead(false));
    }
  }

  private void operations() throws IOException {
    request(409, "DELETE", "/v1/cluster/members/n1", "");
    request(409, "POST", "/v1/cluster:upgrade", "{\"level\":12}");
    request(200, "POST", "/v1/cluster:upgrade", "");
    request(200, "DELETE", "/v1/cluster/history?before_revision=1", "");
    request(200, "DELETE", "/v1/cluster/history?before_time=1h", "");
    request(400, "DELETE", "/v1/cluster/history", "");
    request(200, "POST", "/v1/cluster/revision", "{\"at_least\":1}");
    request(400, "POST", "/v1/cluster/revision", "{\"at_least\":4503599627370497}");
    for (String target :
        new String[] {
          "/",
          "/livez",
          "/readyz",
          "/readyz?verbose",
          "/metrics",
          "/v1/diagnostics",
          "/v1/backup",
          "/openapi.json",
          "/docs",
          "/docs/swagger-ui.css",
          "/v1/problems",
          "/v1/problems/lock-held",
          "/v1/cluster",
          "/v1/cluster?verbose"
        }) {
      request(200, "GET", target, "");
      request(200, "HEAD", target, "");
    }
    request(404, "GET", "/docs/nothing", "");
    request(404, "GET", "/v1/problems/nothing", "");
  }

  private void compactedRevisions() throws IOException {
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, node.coordinator.view().revision() - 2);
    request(410, "GET", "/v1/kv/for-ever?at_revision=2", "");
    request(410, "GET", "/v1/kv?key_b64=YQ&at_revision=2", "");
    request(410, "GET", "/v1/revert/a?to_revision=2", "");
    request(410, "POST", "/v1/revert/a", RevertScript.body(2, 2));
    request(410, "GET", "/v1/tree/revert/a?to_revision=2", "");
    request(410, "POST", "/v1/tree/revert/a", RevertScript.body(2, 2));
    request(410, "GET", "/v1/elections/never?since=2", "");
    request(410, "GET", "/v1/undo/2", "");
    request(410, "POST", "/v1/undo/2", "");
    request(410, "GET", "/v1/watch/for-ever?from=2", "");
    request(410, "GET", "/v1/watch?key_b64=YQ&from=2", "");
  }

  /** At the quota, only requests that would let the state grow are refused. */
  private void exhaustedQuota() throws IOException {
    Response won = request(200, "POST", "/v1/elections/many:campaign", "{}");
    String token = "{\"token\":" + won.json().get("token").asLong();
    Compaction.setQuota(node, 1);
    request(507, "POST", "/v1/elections/many:proclaim", token + ",\"value\":\"http://b\"}");
    request(507, "POST", "/v1/elections/more:campaign", "{}");
    request(507, "PUT", "/v1/kv/more", "x");
    request(507, "PUT", "/v1/kv?key_b64=bW9yZQ", "x");
    request(507, "POST", "/v1/txn", "{\"then\":[{\"put\":\"more\",\"value\":\"x\"}]}");
    request(507, "POST", "/v1/counters/more:add", "{\"delta\":5}");
    request(507, "POST", "/v1/leases", "{}");
    request(507, "POST", "/v1/locks/more:acquire", "{}");
    request(507, "POST", "/v1/locks:acquire", "{\"names\":[\"more\",\"much\"]}");
    request(507, "POST", "/v1/semaphores/more:acquire", "{\"limit\":2}");
    request(507, "POST", "/v1/fences/more:advance", "{\"token\":47}");
    request(507, "POST", "/v1/latches/more:arrive", "{\"parties\":2,\"id\":\"w1\"}");
    request(507, "POST", "/v1/once/more:claim", "{\"period\":\"p\"}");
    request(507, "POST", "/v1/shards/more:join", "{\"count\":1,\"worker\":\"a\"}");
    request(507, "POST", "/v1/shards/orders:resize", "{\"count\":100}");
    var orders = request(200, "GET", "/v1/shards/orders", "").json();
    String report =
        "{\"lease\":%s,\"shards\":[{\"shard\":0,\"token\":%s}]}"
            .formatted(orders.at("/workers/0/lease"), orders.at("/shards/0/token"));
    request(507, "POST", "/v1/shards/orders:give-back", report);
    request(507, "POST", "/v1/ids/more:next", "");
    request(507, "POST", "/v1/ids/more:set", "{\"next\":\"5\"}");
    request(507, "POST", "/v1/worker-ids/more:lease", "{\"bits\":10}");
    request(200, "DELETE", "/v1/kv/for-ever", "");
  }
}
