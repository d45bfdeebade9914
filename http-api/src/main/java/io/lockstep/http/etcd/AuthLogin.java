package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.server.BearerToken;
import io.lockstep.http.server.LoginLimit;
import io.lockstep.http.server.PasswordCheck;
import io.lockstep.http.service.SubmissionResult;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.User;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The call {@code auth/authenticate}: exchanges a password for a token. The token is part of the
 * cluster's state, so all nodes accept it.
 */
final class AuthLogin {
  private static final EtcdError NOT_ENABLED =
      AuthCalls.precondition("authentication is not enabled");
  private static final EtcdError FAILED =
      EtcdError.argument("etcdserver: authentication failed, invalid user ID or password");

  /**
   * The most login tokens that one user can have. At this limit, a new token replaces the oldest.
   */
  private static final int LOGIN_TOKENS_MAX = AccessToken.TOKENS_MAX - 100;

  private static final long TTL_MILLIS = TimeUnit.HOURS.toMillis(24);

  private AuthLogin() {}

  static void serve(EtcdCall call, ProtoJson message) {
    call.exchange().access().allowAlways();
    if (call.coordinator().view().access().mode() == AuthMode.OFF) {
      throw new EtcdException(NOT_ENABLED);
    }
    String name = message.text("name");
    String password = message.text("password");
    if (!Principal.isValidName(name)) {
      throw new EtcdException(FAILED);
    }
    LoginLimit limit = call.exchange().access().login(name);
    PasswordCheck passwords = call.exchange().access().passwords();
    String address = call.exchange().address();
    if (!limit.begin(name, address, call.coordinator().clock().nanoTime())) {
      throw new EtcdException(EtcdError.TOO_MANY_REQUESTS);
    }
    call.readPublic(
        view -> {
          User user = view.access().user(name);
          Bytes hash = user == null ? Bytes.EMPTY : user.password();
          call.offLoop(
              () -> {
                boolean matches = passwords.matches(hash, password);
                if (matches) {
                  limit.succeeded(name, address); // even if the client has stopped waiting
                }
                return matches;
              },
              matches -> {
                if (matches && user != null) {
                  issue(call, view, user);
                } else {
                  call.refuse(FAILED);
                }
              });
        });
  }

  private static void issue(EtcdCall call, KvView view, User user) {
    List<AccessToken> earlier =
        user.tokens().stream()
            .filter(
                token ->
                    token.label().equals(AccessToken.LOGIN_LABEL)
                        && token.isValidAt(view.clusterTimeMillis()))
            .toList();
    BearerToken fresh = BearerToken.create();
    BearerToken token =
        earlier.size() < LOGIN_TOKENS_MAX
            ? fresh
            : new BearerToken(earlier.getFirst().id(), fresh.secret());
    AccessChange add =
        new AccessChange.AddToken(
            user.name(), token.id(), AccessToken.LOGIN_LABEL, token.hash(), List.of(), TTL_MILLIS);
    // The command fails if users or roles have changed since the password was checked.
    Command command = new Command.ChangeAccess(view.access().version(), add);
    // Submit as the node, because the user may lack the permission to manage users.
    Request request = new Request(Principal.NODES, null, command);
    call.coordinator()
        .submit(
            request,
            call.exchange().deadlineNanos(0),
            result -> call.onLoop(() -> answer(call, user, token, result)));
  }

  private static void answer(EtcdCall call, User user, BearerToken token, SubmissionResult result) {
    if (!(result instanceof SubmissionResult.Done(AppliedResult applied, Timing _))) {
      call.refuse(EtcdError.TIMED_OUT);
      return;
    }
    Result outcome = applied.result();
    if (outcome instanceof Result.AccessChanged) {
      JsonWriter json = call.begin(applied.revision());
      call.end(json.field("token", token.text()), applied.revision());
    } else if (outcome instanceof Failure.AccessHasChanged) {
      call.readPublic(view -> issueAgain(call, view, user));
    } else {
      call.refuse(outcome instanceof Failure failure ? EtcdError.of(failure) : EtcdError.TIMED_OUT);
    }
  }

  /**
   * Tries again after a concurrent change to users or roles. Refuses the login if the user was
   * deleted or has a new password.
   */
  private static void issueAgain(EtcdCall call, KvView view, User checked) {
    User user = view.access().user(checked.name());
    if (user != null && user.password().equals(checked.password())) {
      issue(call, view, user);
    } else {
      call.refuse(FAILED);
    }
  }
}
