package io.lockstep.cli.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to one endpoint, with one attempt each. A failover would hide a node that is cut off
 * and still answers.
 */
final class Endpoint implements AutoCloseable {
  final String url;
  final Statistics statistics = new Statistics();
  private final Lockstep client;
  final String lease;

  Endpoint(ClientSettings all, String url, String lease) {
    this.url = url;
    this.lease = lease;
    this.client = all.withEndpoint(url).connect();
  }

  static String path(String key) {
    return "/v1/kv/" + ApiRequest.escape(key);
  }

  /** Throws a {@link LockstepException} if the response says nothing about the key. */
  Response send(Call call) {
    Json body;
    try {
      body = client.http().call(request(call).retry(ApiRequest.Retry.NEVER)).json();
    } catch (LockstepException e) {
      return switch (e.code()) {
        case "key-not-found" -> new Response.Missing();
        case "key-missing" -> new Response.Refused(0);
        case "key-exists", "revision-mismatch" ->
            new Response.Refused(e.problem().get("current").number("mod_revision", -1));
        default -> throw e;
      };
    }
    if (call instanceof Call.Get) {
      return new Response.Found(
          body.text("value"), body.number("mod_revision"), body.number("version"));
    }
    long revision = body.number("revision");
    return call instanceof Call.Put
        ? new Response.Written(revision)
        : new Response.Deleted(revision);
  }

  /**
   * See {@link HttpLists.Sender}. Throws a {@link LockstepException} unless the request succeeds.
   */
  Json send(String path, Map<String, Object> query, @Nullable Json body) {
    ApiRequest request = body == null ? ApiRequest.get(path) : ApiRequest.post(path).body(body);
    query.forEach(request::query);
    return client.http().call(request.retry(ApiRequest.Retry.NEVER)).json();
  }

  private ApiRequest request(Call call) {
    String path = path(call.key());
    if (!(call instanceof Call.Put put)) {
      return call instanceof Call.Get ? ApiRequest.get(path) : ApiRequest.delete(path);
    }
    ApiRequest request =
        ApiRequest.put(path).query("lease", lease).body(put.value().getBytes(UTF_8));
    if (put.condition() instanceof Condition.RevisionIs is) {
      request.header("If-Match", "\"" + is.revision() + "\"");
    } else if (put.condition() instanceof Condition.Absent) {
      request.header("If-None-Match", "*");
    }
    return request;
  }

  @Override
  public void close() {
    client.close();
  }
}
