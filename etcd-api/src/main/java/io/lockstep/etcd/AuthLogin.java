package io.lockstep.etcd;

import io.lockstep.etcd.proto.AuthenticateRequest;
import io.lockstep.etcd.proto.AuthenticateResponse;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.Login;
import io.lockstep.frontend.auth.LoginTokens;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.User;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import io.lockstep.service.SubmissionResult;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The call {@code Authenticate}: exchanges a password for a token. The token is part of the
 * cluster's state, so all nodes accept it.
 */
final class AuthLogin {
  private static final EtcdError NOT_ENABLED =
      AuthCalls.precondition("authentication is not enabled");
  private static final EtcdError FAILED =
      EtcdError.argument("etcdserver: authentication failed, invalid user ID or password");

  private final EtcdCall call;
  private final ConflictRetry retry;

  /** The user at the time of the password check. */
  private final User checked;

  private AuthLogin(EtcdCall call, User checked) {
    this.call = call;
    this.retry = new ConflictRetry(call);
    this.checked = checked;
  }

  static void serve(EtcdCall call, AuthenticateRequest request) {
    call.access().allowAlways();
    call.readPublic(view -> check(call, view, request.getName(), request.getPassword()));
  }

  private static void check(EtcdCall call, KvView view, String name, String password) {
    if (!AuthCalls.isEnabled(call, view)) {
      throw new EtcdException(NOT_ENABLED);
    }
    if (!Principal.isValidName(name)) {
      throw new EtcdException(FAILED);
    }
    call.auditRecord().login(name);
    User user = view.access().user(name);
    Login login =
        new Login(
            new Login.Origin(name, call.address()),
            user == null ? Bytes.EMPTY : user.password(),
            password,
            call.deadlineNanos(),
            verdict -> call.onLoop(() -> onVerdict(call, user, verdict)));
    call.identity().passwordWorkers().check(login);
  }

  private static void onVerdict(EtcdCall call, @Nullable User user, Login.Verdict verdict) {
    switch (verdict) {
      case CORRECT ->
          new AuthLogin(call, Objects.requireNonNull(user)).issue(call.coordinator().view());
      case WRONG -> call.refuse(FAILED);
      case TOO_MANY -> call.refuse(EtcdError.TOO_MANY_REQUESTS);
      case TIMED_OUT -> call.refuse(EtcdError.TIMED_OUT);
    }
  }

  /** Stores a new token, unless the user was deleted or has a new password since the check. */
  private void issue(KvView view) {
    User user = view.access().user(checked.name());
    if (user == null || !user.password().equals(checked.password())) {
      call.refuse(FAILED);
      return;
    }
    BearerToken token = BearerToken.create();
    call.coordinator()
        .submit(
            LoginTokens.store(view, user.name(), token.id(), token.hash()),
            call.deadlineNanos(),
            result -> call.onLoop(() -> answer(token, result)));
  }

  private void answer(BearerToken token, SubmissionResult result) {
    switch (result) {
      case SubmissionResult.Done(AppliedResult applied, Timing _, _) -> {
        if (applied.result() instanceof Failure failure) {
          retry.onError(EtcdError.of(failure), () -> call.readPublic(this::issue));
        } else {
          call.answer(applied.revision(), AuthenticateResponse.newBuilder().setToken(token.text()));
        }
      }
      case SubmissionResult.NotApplied not -> call.refuse(EtcdError.of(not.refusal()));
      case SubmissionResult.Unknown _, SubmissionResult.WaitTimedOut _ ->
          call.refuse(EtcdError.TIMED_OUT);
    }
  }
}
