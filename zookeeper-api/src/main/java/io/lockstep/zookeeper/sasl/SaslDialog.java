package io.lockstep.zookeeper.sasl;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.raft.bytes.Bytes;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** The steps of one login. One thread uses it at a time. */
public final class SaslDialog {
  /** Tickets of Active Directory reach 48,000 bytes. */
  private static final int TOKEN_BYTES_MAX = 64 << 10;

  private static final int DIGEST_BYTES_MAX = 4_096;
  private static final Pattern USER = Pattern.compile("(?:^|,)\\s*username=\"([^\"]*)\"");

  private final SaslRules rules;
  private final SaslSecrets secrets;
  private final SaslSecrets.@Nullable Kerberos kerberos;
  private @Nullable SaslServer server;
  private @Nullable Bytes reply;
  private String account = "";
  private String failure = "";
  private boolean hasOldPassword;

  /** The protocol names no mechanism, but only DIGEST-MD5 begins with an empty token. */
  public SaslDialog(SaslRules rules, Bytes firstToken) {
    this.rules = rules;
    secrets = rules.secrets().get();
    kerberos = firstToken.isEmpty() ? null : secrets.kerberos();
  }

  /**
   * The name under which the failures of a token count. All invented names share one, so that they
   * cannot displace the counts of real users.
   */
  public String accountOf(Bytes token) {
    if (kerberos != null) {
      return "(Kerberos)";
    }
    if (token.isEmpty()) {
      return "(start)";
    }
    Matcher user = USER.matcher(token.length() > DIGEST_BYTES_MAX ? "" : token.utf8());
    String name = user.find() ? user.group(1) : "";
    return secrets.passwords().containsKey(name) ? name : "(unknown)";
  }

  /** Takes the next token, and returns whether it is right. May read files. */
  public boolean accept(Bytes token) {
    account = accountOf(token);
    String replaced = secrets.replaced().get(account);
    hasOldPassword = replaced != null && new DigestResponse(token.utf8()).isMadeWith(replaced);
    if (hasOldPassword) {
      failure = "it still has the password that --zookeeper-jaas has replaced";
      return false;
    }
    try {
      byte[] next =
          Subject.callAs(
              kerberos == null ? new Subject() : kerberos.subject(), () -> evaluate(token));
      reply = next == null ? null : Bytes.wrap(next);
      return true;
    } catch (CompletionException wrong) {
      Throwable cause = wrong;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      failure = Utf8.printable(String.valueOf(cause.getMessage()));
      return false;
    }
  }

  private byte @Nullable [] evaluate(Bytes token) throws SaslException {
    if (token.length() > TOKEN_BYTES_MAX) {
      throw new SaslException("its token has more than " + TOKEN_BYTES_MAX + " bytes");
    }
    if (server == null) {
      if (kerberos == null && (!token.isEmpty() || secrets.passwords().isEmpty())) {
        throw new SaslException("the file of --zookeeper-jaas has nothing for its mechanism");
      }
      server =
          kerberos == null
              ? Sasl.createSaslServer("DIGEST-MD5", "zookeeper", "zk-sasl-md5", null, this::answer)
              : Sasl.createSaslServer("GSSAPI", kerberos.service(), null, null, this::answer);
    }
    return server.evaluateResponse(token.toArray());
  }

  private void answer(Callback[] questions) {
    String password = null;
    for (Callback question : questions) {
      if (question instanceof NameCallback name && name.getDefaultName().equals(account)) {
        password = secrets.passwords().get(account);
      } else if (question instanceof PasswordCallback secret && password != null) {
        secret.setPassword(password.toCharArray());
      } else if (question instanceof RealmCallback realm) {
        realm.setText(realm.getDefaultText());
      } else if (question instanceof AuthorizeCallback proof) {
        // The client chooses its authorization id freely, so only the proved name counts.
        String proved = proof.getAuthenticationID();
        proof.setAuthorized(true);
        proof.setAuthorizedID(
            kerberos == null ? proved : rules.idOf(proved, kerberos.principal().getRealm()));
      }
    }
  }

  /** The reply to the last accepted token. */
  public @Nullable Bytes reply() {
    return reply;
  }

  /** The client's id for ACLs; null before the last step. */
  public @Nullable String id() {
    return server != null && server.isComplete() ? server.getAuthorizationID() : null;
  }

  /** Why the last token was not accepted. */
  public String failure() {
    return failure;
  }

  /** Whether the last token may have tested a password. Only the KDC sees those of Kerberos. */
  public boolean mayBeGuess() {
    return kerberos == null && !hasOldPassword;
  }
}
