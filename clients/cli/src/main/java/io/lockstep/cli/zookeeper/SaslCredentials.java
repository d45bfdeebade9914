package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.settings.JaasFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetSASLResponse;

/** Logs in at ZooKeeper with the section {@code Client} of a JAAS file. */
final class SaslCredentials {
  private static final String SECTION = "Client";
  private static final int SASL = 102;

  private final Map<String, String> options;
  private final Subject subject = new Subject();
  private final String service;

  /** {@code service} is the first part of the servers' Kerberos principals. */
  SaslCredentials(Path file, String service) {
    this.service = service;
    try {
      Configuration sections = JaasFile.read(file, SECTION);
      options = JaasFile.options(sections, SECTION);
      if (!options.containsKey("username")) {
        new LoginContext(SECTION, subject, null, sections).login();
      }
    } catch (IOException e) {
      throw CommandException.usage("--zookeeper-jaas: " + e.getMessage());
    } catch (LoginException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /** Runs all steps on a new connection. {@code host} is the name in the server's principal. */
  void logIn(ServerConnection server, String host) throws IOException {
    SaslClient client =
        asSubject(() ->
            options.containsKey("username")
                ? Sasl.createSaslClient(
                    new String[] {"DIGEST-MD5"},
                    null,
                    "zookeeper",
                    "zk-sasl-md5",
                    null,
                    this::answer)
                : Sasl.createSaslClient(
                    new String[] {"GSSAPI"},
                    /* authorizationId= */ null,
                    service,
                    host,
                    /* props= */ null,
                    /* cbh= */ null));
    byte[] token =
        client.hasInitialResponse()
            ? asSubject(() -> client.evaluateChallenge(new byte[0]))
            : new byte[0];
    while (token != null) {
      server.write(ServerConnection.frame(new RequestHeader(0, SASL), new GetSASLRequest(token)));
      Reply reply = server.read();
      byte[] challenge =
          reply.error() == Reply.OK ? reply.read(new SetSASLResponse()).getToken() : null;
      if (reply.error() == Reply.OK && client.isComplete()) {
        return;
      }
      if (challenge == null) {
        throw refusal("ZooKeeper has refused it, or does not serve SASL");
      }
      token = asSubject(() -> client.evaluateChallenge(challenge));
    }
  }

  private <T> T asSubject(Callable<T> step) {
    try {
      return Subject.callAs(subject, step);
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw refusal(String.valueOf(e.getCause()));
    }
  }

  private void answer(Callback[] questions) {
    for (Callback question : questions) {
      if (question instanceof NameCallback name) {
        name.setName(options.get("username"));
      } else if (question instanceof PasswordCallback secret) {
        secret.setPassword(options.getOrDefault("password", "").toCharArray());
      } else if (question instanceof RealmCallback realm) {
        realm.setText(realm.getDefaultText());
      }
    }
  }

  private static CommandException refusal(String cause) {
    return new CommandException(
        ExitStatus.NO_PERMISSION,
        "the login with SASL has failed (" + cause.strip() + "). Check --zookeeper-jaas");
  }
}
