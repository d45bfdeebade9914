package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.User;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stores the tokens of logins, and extends those that are in use. Some clients, such as Patroni, do
 * not log in again when a renewal of their lease is refused. Thread-safe.
 *
 * <p>An extension adds the same token again, which also makes it the user's newest. The command
 * fails if users or roles have changed meanwhile, so it cannot bring back a revoked token.
 */
public final class LoginTokens {
  private static final long TTL_MILLIS = TimeUnit.HOURS.toMillis(24);

  /** A token in use is extended when it has less time left. */
  private static final long REMAINING_MILLIS_MIN = TimeUnit.HOURS.toMillis(23);

  /**
   * The pause between extensions that only protect a token from replacement. If a user has very
   * many clients, each such extension makes another token the oldest.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long SUBMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Coordinator coordinator;

  /** The ids of the tokens whose extension has no result yet. */
  private final Set<String> extending = ConcurrentHashMap.newKeySet();

  private final AtomicLong pauseEndNanos;

  public LoginTokens(Coordinator coordinator) {
    this.coordinator = coordinator;
    this.pauseEndNanos = new AtomicLong(coordinator.clock().nanoTime());
  }

  /**
   * The request that stores a login token, unless users or roles have changed since {@code view}.
   * The node sends it in its own name, because the user may lack the permission to manage users.
   */
  public static Request store(KvView view, String user, String id, Bytes hash) {
    AccessChange add =
        new AccessChange.AddToken(user, id, AccessToken.LOGIN_LABEL, hash, List.of(), TTL_MILLIS);
    return new Request(
        Principal.NODES, null, new Command.ChangeAccess(view.access().version(), add));
  }

  /** Whether newer login tokens fill three quarters of the room that the user has for them. */
  static boolean isSoonReplaced(User user, AccessToken token) {
    List<AccessToken> logins = user.tokens().stream().filter(AccessToken::isLogin).toList();
    int issued = user.tokens().size() - logins.size();
    int room = Math.min(AccessToken.LOGIN_TOKENS_MAX, AccessToken.TOKENS_MAX - issued);
    int newer = logins.size() - 1 - logins.indexOf(token);
    return 4 * newer >= 3 * room;
  }

  /** Extends a login token that a client has just used, if that is due. Does not wait for it. */
  void used(String user, AccessToken token, boolean isSoonReplaced) {
    if (coordinator.status().confirmedAtNanos() == RaftStatus.NEVER) {
      return;
    }
    KvView view = coordinator.view();
    long remaining = view.access().expiryOf(token) - TokenExpiry.now(coordinator, view);
    // An extension must end before the token does, because a node may refuse the token from then
    // on.
    boolean isInTime = remaining > TimeUnit.NANOSECONDS.toMillis(SUBMIT_NANOS);
    if (isInTime && (remaining < REMAINING_MILLIS_MIN || isSoonReplaced && beginPause())) {
      extend(view, user, token);
    }
  }

  private boolean beginPause() {
    long now = coordinator.clock().nanoTime();
    long end = pauseEndNanos.get();
    return now - end >= 0 && pauseEndNanos.compareAndSet(end, now + PAUSE_NANOS);
  }

  /** If the extension fails, the next use of the token tries again. */
  private void extend(KvView view, String name, AccessToken token) {
    User user = view.access().user(name);
    if (user != null && token.equals(user.token(token.id())) && extending.add(token.id())) {
      coordinator.submit(
          store(view, name, token.id(), token.hash()),
          coordinator.clock().nanoTime() + SUBMIT_NANOS,
          result -> extending.remove(token.id()));
    }
  }
}
