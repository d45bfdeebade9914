package io.lockstep.http.users;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.kv.command.AccessCodec;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.User;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * The body of a request for a token.
 *
 * @param ttlMillis 0 if the token does not expire
 * @param roles empty for all roles of the user
 */
record IssueBody(String label, long ttlMillis, List<String> roles) {
  /** Refuses a lifetime of 0 and an empty list of roles, which would mean "no limit" in the log. */
  static IssueBody read(JsonBody json) {
    String label = json.text("label");
    long ttl = json.duration("ttl", 0);
    List<String> roles = AccessChanges.names(json, "roles", User.ROLES_MAX);
    json.finish();
    if (label != null && Bytes.utf8(label).length() > AccessCodec.LABEL_BYTES_MAX) {
      throw FieldProblems.bad(
          "label", "must be at most " + AccessCodec.LABEL_BYTES_MAX + " bytes long");
    }
    if (json.has("ttl") && (ttl < 1 || ttl >= FieldCodec.MILLIS_MAX)) {
      throw FieldProblems.bad(
          "ttl", "must be from 1ms to 12000d; omit it for an auth token that never expires");
    }
    if (roles != null && roles.isEmpty()) {
      throw FieldProblems.bad(
          "roles", "is empty: name a role, or omit it for all roles of the user");
    }
    return new IssueBody(label == null ? "" : label, ttl, roles == null ? List.of() : roles);
  }

  /** Creates a token that no node takes for a login token, whatever its label is. */
  BearerToken newToken() {
    BearerToken token = BearerToken.create();
    return label.equals(AccessToken.LOGIN_LABEL)
        ? new BearerToken(AccessToken.ISSUED_ID_PREFIX + token.id(), token.secret())
        : token;
  }
}
