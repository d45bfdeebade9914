package io.lockstep.cli.tree;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the routes of ZooKeeper's tree, and rewords their refusals for the command line.
 *
 * @param credentials the digest credentials, each {@code user:password}
 */
record TreeApi(HttpApi api, Output output, List<String> credentials) {
  static final int PAGE_MAX = 1_000;

  private static final String SESSIONS = "/v1/tree/sessions";

  /** Throws a usage error unless the value of {@code --limit} fits one page. */
  static int limit(int limit) {
    if (limit < 1 || limit > PAGE_MAX) {
      throw CommandException.usage("--limit is " + limit + ": give 1 to " + PAGE_MAX);
    }
    return limit;
  }

  /** A read of a node's route, such as {@code nodes}. */
  ApiRequest get(String route, String path) {
    return request(ApiRequest::get, route, path);
  }

  ApiRequest request(Function<String, ApiRequest> method, String route, String path) {
    if (path.isEmpty()) {
      throw CommandException.usage("PATH is empty: give a path such as /app, or / for the root");
    }
    String target = "/v1/tree/" + route + "/" + ApiRequest.escape(path);
    return DigestOption.present(credentials, method.apply(target));
  }

  /** The route of one session, or of all for null. */
  static String sessions(@Nullable String id) {
    if (id != null && !id.strip().matches("0[xX]\\p{XDigit}{1,16}")) {
      throw CommandException.usage(
          "'"
              + id
              + "' is not a ZooKeeper session: give an id such as 0x1a2f from 'lockstep tree"
              + " sessions'");
    }
    return id == null ? SESSIONS : SESSIONS + "/" + id.strip();
  }

  Json call(ApiRequest request) {
    return explain(() -> api.call(request).json());
  }

  /** As {@link #call}, for a request that changes nodes. */
  Json edit(ApiRequest request) {
    try {
      return api.call(request).json();
    } catch (LockstepException e) {
      String message =
          switch (e.code()) {
            case "acl-denied" -> "an ACL forbids this: " + aclAdvice();
            case "node-not-empty" ->
                "a znode has children: 'tree delete --recursive' shows and deletes them";
            default -> throw e;
          };
      throw new CommandException(Failures.of(e).status(), message + " (" + e.code() + ")");
    }
  }

  /** Returns a session with the first of its nodes, or null if it has ended. */
  @Nullable Json sessionIfAlive(String id, int limit) {
    try {
      return api.call(ApiRequest.get(sessions(id)).query("limit", limit)).json();
    } catch (LockstepException e) {
      if (e.code().equals("session-not-found")) {
        return null;
      }
      throw e;
    }
  }

  /** Returns the first page of a list, with the items in {@code field} of all pages. */
  Json readAll(Supplier<ApiRequest> request, String field) {
    Json first = call(request.get().query("limit", PAGE_MAX));
    List<Json> items = new ArrayList<>(first.list(field));
    for (Json page = first; page.flag("more"); ) {
      page = call(request.get().query("limit", PAGE_MAX).query("after", page.text("next")));
      items.addAll(page.list(field));
    }
    first.fields().remove("next");
    return first.put(field, items).put("more", false);
  }

  <T> T explain(Supplier<T> calls) {
    try {
      return calls.get();
    } catch (LockstepException e) {
      String message = reword(e.code());
      if (message == null) {
        throw e;
      }
      throw new CommandException(Failures.of(e).status(), message + " (" + e.code() + ")");
    }
  }

  private @Nullable String reword(String code) {
    return switch (code) {
      case "acl-denied" -> "the znode's ACL does not let you read it: " + aclAdvice();
      case "node-not-found" -> "the znode does not exist: 'lockstep tree history' shows a deletion";
      case "session-not-found" ->
          "the ZooKeeper session has ended or never existed: see 'lockstep tree sessions'";
      default -> null;
    };
  }

  /** Says that ACLs have kept items out of a response. */
  void noteHidden(Json response, String noun) {
    if (response.number("hidden", 0) > 0) {
      output.flush();
      output.note("ACLs hide " + Text.count(response.number("hidden"), noun) + ": " + aclAdvice());
    }
  }

  String aclAdvice() {
    return DigestOption.advice(!credentials.isEmpty());
  }
}
