package io.lockstep.system.zookeeper;

import java.io.IOException;
import java.util.List;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;

/** Logs a raw session in, and returns the error of the last step. */
final class SaslSteps {
  private SaslSteps() {}

  static Code digest(RawSession session, String user, String password) throws IOException {
    return digest(session, user, password, user);
  }

  /** {@code claimed} is the authorization id, which a client can choose freely. */
  static Code digest(RawSession session, String user, String password, String claimed)
      throws IOException {
    return run(
        session,
        Sasl.createSaslClient(
            new String[] {"DIGEST-MD5"},
            claimed,
            "zookeeper",
            "zk-sasl-md5",
            null,
            questions -> {
              for (Callback question : questions) {
                switch (question) {
                  case NameCallback name -> name.setName(user);
                  case PasswordCallback secret -> secret.setPassword(password.toCharArray());
                  case RealmCallback realm -> realm.setText(realm.getDefaultText());
                  default -> throw new AssertionError(question);
                }
              }
            }));
  }

  static Code kerberos(RawSession session, Subject client) {
    return Subject.callAs(
        client,
        () ->
            run(
                session,
                Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, null, "zookeeper", "localhost", null, null)));
  }

  private static Code run(RawSession session, SaslClient client) throws IOException {
    byte[] token =
        client.hasInitialResponse() ? client.evaluateChallenge(new byte[0]) : new byte[0];
    while (token != null) {
      Frame reply = session.call(Request.of(OpCode.sasl, new GetSASLRequest(token)));
      if (reply.error() != Code.OK || client.isComplete()) {
        return reply.error();
      }
      token = client.evaluateChallenge(reply.body(SetSASLResponse.class).getToken());
    }
    return Code.OK;
  }

  /** Creates a node that only this client may use, and returns the ids in its ACL. */
  static List<String> createOwn(RawSession session, String path, CreateMode mode)
      throws IOException {
    session.require(Request.create(path, mode, new byte[1], Ids.CREATOR_ALL_ACL));
    return session
        .require(Request.of(OpCode.getACL, new GetACLRequest(path)))
        .body(GetACLResponse.class)
        .getAcl()
        .stream()
        .map(entry -> entry.getId().getScheme() + ":" + entry.getId().getId())
        .toList();
  }
}
