package io.lockstep.cli.data;

import io.lockstep.client.internal.Api;
import io.lockstep.client.internal.Json;
import io.lockstep.client.internal.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reads all pages of a list of the HTTP API. */
final class Pages {
  private Pages() {}

  /**
   * Returns the items of all pages.
   *
   * @param request creates the request for the first page
   * @param field the field of a page that has the items
   */
  static List<Json> readAll(Api api, Supplier<Request> request, String field) {
    List<Json> items = new ArrayList<>();
    String after = null;
    do {
      Json page = api.call(request.get().query("after", after)).json();
      items.addAll(page.list(field));
      after = page.flag("more") ? page.text("next") : null;
    } while (after != null);
    return items;
  }
}
