package io.lockstep.cli.check;

import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.Api;
import io.lockstep.client.internal.Json;
import io.lockstep.client.internal.ProblemException;
import io.lockstep.client.internal.Request;
import io.lockstep.client.internal.Settings;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;

/**
 * Sends calls to one endpoint, with one attempt each. A failover would hide a node that is cut off
 * and still answers.
 */
final class Endpoint implements AutoCloseable {
  final String url;
  final Statistics statistics = new Statistics();
  private final Api api;
  private final String lease;

  Endpoint(Settings all, String url, String lease) {
    this.url = url;
    this.lease = lease;
    this.api = new Api(all.withEndpoint(url));
  }

  static String path(String key) {
    return "/v1/kv/" + Request.escape(key);
  }

  /** Throws a {@link LockstepException} if the response says nothing about the key. */
  Response send(Call call) {
    Json body;
    try {
      body = api.call(request(call).retry(Request.Retry.NEVER)).json();
    } catch (ProblemException e) {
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

  private Request request(Call call) {
    String path = path(call.key());
    if (!(call instanceof Call.Put put)) {
      return call instanceof Call.Get ? Request.get(path) : Request.delete(path);
    }
    Request request = Request.put(path).query("lease", lease).body(Request.utf8(put.value()));
    if (put.condition() instanceof Condition.RevisionIs is) {
      request.header("If-Match", "\"" + is.revision() + "\"");
    } else if (put.condition() instanceof Condition.Absent) {
      request.header("If-None-Match", "*");
    }
    return request;
  }

  @Override
  public void close() {
    api.close();
  }
}
