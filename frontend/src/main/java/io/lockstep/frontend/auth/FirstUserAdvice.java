package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.raft.os.LoopbackTrust;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells a refused client of a cluster without users which command lets it in. Nobody can ask an
 * administrator yet, so the command uses the node's socket. Thread-safe.
 */
public final class FirstUserAdvice {
  private static final String BEGINNING = "this cluster has no users yet";
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

  private volatile String socket = "DATA/admin.sock";

  /** Sets the path of the node's socket for administrators. */
  public void setSocket(Path path) {
    socket = quoted(path.toAbsolutePath().toString());
  }

  /** The advice; null if the cluster has users, or does not refuse the client for their lack. */
  public @Nullable String of(KvView view, Caller client, boolean hasTls) {
    if (view.access().userCount() > 0
        || client.hasUnknownToken()
        || client.principal().isTrusted()
        || !view.access().isEnforcedFor(client.principal().text())) {
      return null;
    }
    if (client.isAuthenticated()) {
      return BEGINNING
          + ". To become its administrator, run this on the node's machine: "
          + createAdministrator(quoted(client.principal().user()));
    }
    if (hasTls) {
      return BEGINNING
          + ", and the request has no certificate. Send that of 'lockstep certs user NAME', and run"
          + " this on the node's machine: "
          + createAdministrator("NAME");
    }
    return BEGINNING
        + ", and trusts a client without credentials at most at a loopback port, without a proxy."
        + " Even there, "
        + LoopbackTrust.rule()
        + ". On a shared network, create a user and an auth token (docs/how-to/control-access.md)."
        + " To let everybody who reaches this port do everything, run this on the node's machine:"
        + " lockstep auth mode off --socket "
        + socket;
  }

  /** The advice for a client without credentials that wants to manage users; null if any exist. */
  public @Nullable String toManageUsers(KvView view, Caller client) {
    return view.access().userCount() > 0 || client.hasUnknownToken()
        ? null
        : BEGINNING
            + ", and only an administrator may manage them. To create the first one, run this on"
            + " the node's machine: "
            + createAdministrator("NAME");
  }

  private String createAdministrator(String name) {
    return "lockstep user put " + name + " --roles root --socket " + socket;
  }

  private static String quoted(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
