package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.User;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the users of the cluster's own tokens. Clients send the same header with each request, so
 * this class caches valid headers until the users or roles change. All loops share it.
 */
public final class TokenUsers {
  private static final int REMEMBERED_MAX = 10_000;

  private record Remembered(AccessToken token, Caller caller, boolean isSoonReplaced) {}

  /** The valid tokens by their headers, according to {@code table}. */
  private record Headers(AccessTable table, Map<String, Remembered> valid) {}

  private volatile Headers headers = new Headers(AccessTable.EMPTY, new ConcurrentHashMap<>());

  private final LoginTokens loginTokens;

  public TokenUsers(LoginTokens loginTokens) {
    this.loginTokens = loginTokens;
  }

  /**
   * Identifies the client that sent this header; null if it contains no token of the cluster. This
   * counts as a use of a login token.
   */
  public @Nullable Caller identify(KvView view, String header) {
    Headers known = headers;
    if (known.table() != view.access()) {
      known = new Headers(view.access(), new ConcurrentHashMap<>());
      headers = known;
    }
    Remembered remembered = known.valid().get(header);
    if (remembered != null && view.access().isValid(remembered.token(), view.clusterTimeMillis())) {
      return use(remembered);
    }
    BearerToken token = BearerToken.parse(header);
    if (token == null) {
      return null;
    }
    User user = view.access().userOfToken(token.id());
    AccessToken stored = user == null ? null : user.token(token.id());
    if (user == null
        || stored == null
        || !view.access().isValid(stored, view.clusterTimeMillis())
        || !stored.hash().equals(token.hash())) {
      return Caller.UNKNOWN;
    }
    Caller caller = Caller.of(new Principal(user.name(), token.id()), "token " + token.id());
    Remembered valid =
        new Remembered(
            stored, caller, stored.isLogin() && LoginTokens.isSoonReplaced(user, stored));
    if (known.valid().size() < REMEMBERED_MAX) {
      known.valid().put(header, valid);
    }
    return use(valid);
  }

  private Caller use(Remembered valid) {
    if (valid.token().isLogin()) {
      loginTokens.used(valid.caller().principal().user(), valid.token(), valid.isSoonReplaced());
    }
    return valid.caller();
  }
}
