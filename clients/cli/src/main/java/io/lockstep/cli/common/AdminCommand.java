package io.lockstep.cli.common;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A command for administrators, with the rules for repeating their requests. */
public abstract class AdminCommand extends ClusterCommand {
  protected final Json get(String target) {
    return send(ApiRequest.get(target));
  }

  protected final Json get(String target, StaleOption consistency) {
    return send(consistency.addTo(ApiRequest.get(target)));
  }

  /** Returns the items in {@code field} of all pages of a list. */
  protected final List<Json> getAll(Supplier<ApiRequest> request, String field) {
    List<Json> items = new ArrayList<>();
    String after = null;
    do {
      Json page = send(request.get().query("after", after));
      items.addAll(page.list(field));
      after = page.flag("more") ? page.text("next") : null;
    } while (after != null);
    return items;
  }

  /** A PUT replaces its object, so the client may repeat it. */
  protected final Json put(String target, Json body) {
    return send(ApiRequest.put(target).body(body).retry(Retry.REPEATABLE));
  }

  /** The operations for administrators have no idempotency key, so the caller gives the rule. */
  protected final Json post(String target, @Nullable Json body, Retry retry) {
    ApiRequest request = ApiRequest.post(target).retry(retry);
    return send(body == null ? request : request.body(body));
  }

  /** A repeated DELETE would report its own success as an unknown name. */
  protected final Json delete(String target) {
    return delete(target, Retry.AT_MOST_ONCE);
  }

  protected final Json delete(String target, Retry retry) {
    return send(ApiRequest.delete(target).retry(retry));
  }

  protected final Json send(ApiRequest request) {
    try {
      return api().call(request).json();
    } catch (LockstepException e) {
      if (!e.code().equals("unauthenticated") || Failures.isWithoutUsers(e)) {
        throw e;
      }
      throw new CommandException(
          ExitStatus.NO_PERMISSION,
          Failures.of(e).getMessage()
              + ". On the host of a node, --socket DATA/admin.sock needs no auth token");
    }
  }

  /** The path of one object of a collection. */
  public static String path(String collection, String name) {
    return collection + "/" + ApiRequest.escape(required(name));
  }

  protected static String required(String name) {
    if (name.isBlank()) {
      throw CommandException.usage("an argument is empty: give a name or an id");
    }
    return name;
  }

  /** The items of an array field, separated by commas. */
  public static String joined(Json object, String field) {
    return String.join(",", object.list(field).stream().map(Json::asText).toList());
  }

  /** The items of a list that is separated by commas. */
  protected static List<String> split(String list) {
    return Arrays.stream(list.split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }
}
