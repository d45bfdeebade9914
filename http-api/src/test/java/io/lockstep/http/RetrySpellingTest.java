package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests retries with an {@code Idempotency-Key} that are written differently from the first
 * request, but have the same meaning.
 */
class RetrySpellingTest {
  /** A request body whose fingerprint, as the first release stored it, is given below. */
  private static final String RELEASED_BODY = "{\"ttl\":\"60s\",\"labels\":{\"a\":\"b\"}}";

  private static final String RELEASED_FINGERPRINT =
      "bcad20dbd90b2c995414ec0f4427f833a3c714b906d52159af7aede4450e53bb";

  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static Response post(String target, String body, String key) throws Exception {
    return LONE.http().post(target, body, "Idempotency-Key: " + key);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/v1/leases | {'ttl':'60s','labels':{'a':'b','c':'d'}}"
            + " | { 'labels':{'c':'d', 'a':'b', 'e':null}, 'ttl':'1m0s' }",
        "/v1/leases?redirect=1 | {} | null",
        "/v1/locks/x:acquire | {'ttl':'90s','owner':'a'} | {'owner':'a','lease':null,'ttl':'1.5m'}",
        "/v1/locks:acquire | {'names':['y','z'],'wait':'1s'} | {'wait':'1000ms','names':['y','z']}",
        "/v1/elections/x:campaign | {'value_base64':'+/8='} | {'value_base64':'-_8','wait':null}",
        "/v1/semaphores/x:acquire | {'limit':2,'permits':1} | {'permits':1,'limit':2}",
        "/v1/counters/x:add | {'delta':5} | {'delta':'5'}",
        "/v1/txn | {'then':[{'put':'k','value':'v','ttl':'60s'}]}"
            + " | {'if':null,'then':[{'ttl':'1m','value':'v','put':'k'}]}",
      })
  void equivalentRetryReturnsTheFirstResult(String target, String first, String retry)
      throws Exception {
    Response response = post(target, first.replace('\'', '"'), target);
    assertEquals(2, response.status() / 100, response.text());
    Response replayed = post(target, retry.replace('\'', '"'), target);
    assertEquals(response.status(), replayed.status(), replayed.text());
    assertEquals("true", replayed.header("Idempotency-Replayed"));
  }

  @Test
  void retryMayOrderItsParametersDifferently() throws Exception {
    String key = "Idempotency-Key: order";
    Response first = LONE.http().put("/v1/kv/a?return=current&if_revision=0", "x", key);
    assertEquals(201, first.status(), first.text());
    Response retry = LONE.http().put("/v1/kv/a?if_revision=0&return=current", "x", key);
    assertEquals(first.text(), retry.text());
    Response other = LONE.http().put("/v1/kv/a?if_revision=1&return=current", "x", key);
    assertEquals("request-mismatch", other.json().get("code").asText());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'then':[{'put':'o','value':'60s'}]} | {'then':[{'put':'o','value':'1m'}]}",
        "{'then':[{'put':'o','value':'1'}]} | {'then':[{'put':'o','value':'1 '}]}",
        "{'then':[{'put':'o','value':'1'}]} | {'else':[{'put':'o','value':'1'}]}",
        "{'then':[{'put':'o','value':'YQ'}]} | {'then':[{'put':'o','value_base64':'YQ'}]}",
        "{'then':[{'put':'o','value':'1','ttl':'2s'}]} | {'then':[{'put':'o','value':'1'}]}",
        "{'then':[{'delete':'o'},{'delete':'p'}]} | {'then':[{'delete':'p'},{'delete':'o'}]}",
      })
  void differentRequestWithTheSameKeyIsRefused(String first, String other) throws Exception {
    post("/v1/txn", first.replace('\'', '"'), "other" + first.hashCode());
    Response refused = post("/v1/txn", other.replace('\'', '"'), "other" + first.hashCode());
    assertEquals("request-mismatch", refused.json().path("code").asText(), refused.text());
  }

  @Test
  void retryOfARequestStoredByTheFirstReleaseIsRecognized() throws Exception {
    Bytes fingerprint = Bytes.wrap(HexFormat.of().parseHex(RELEASED_FINGERPRINT));
    RequestKey key = new RequestKey("anonymous", Bytes.utf8("released"), fingerprint);
    Request request =
        new Request("anonymous", key, new LeaseGrant(60_000, 1, List.of(new Label("a", "b"))));
    CompletableFuture<SubmissionResult> stored = new CompletableFuture<>();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    LONE.node().coordinator.submit(request, deadline, stored::complete);
    SubmissionResult.Done done = (SubmissionResult.Done) stored.get(20, TimeUnit.SECONDS);
    LeaseGranted granted = (LeaseGranted) done.applied().result();
    Response retry = post("/v1/leases", RELEASED_BODY, "released");
    assertEquals("true", retry.header("Idempotency-Replayed"), retry.text());
    assertEquals(granted.lease().toString(), retry.json().get("id").asText());
    Response other = post("/v1/leases", RELEASED_BODY.replace("60s", "61s"), "released");
    assertEquals("request-mismatch", other.json().get("code").asText());
  }
}
