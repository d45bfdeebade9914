package io.lockstep.frontend.request;

import org.jspecify.annotations.Nullable;

/** All error codes of the API. The text of a code is part of the API and never changes. */
public enum ProblemCode {
  MALFORMED_HTTP(400, "Malformed HTTP", "The bytes sent are not valid HTTP."),
  BAD_TARGET(
      400,
      "Bad request target",
      "The path or query cannot be decoded: a percent sign must be followed by two hexadecimal"
          + " digits, and a fragment (#) is not allowed."),
  UNKNOWN_PARAMETER(
      400,
      "Unknown query parameter",
      "The route has no parameter of this name. Unknown parameters are refused, so that a typo is"
          + " not silently ignored."),
  DUPLICATE_PARAMETER(400, "Duplicate query parameter", "Each query parameter may be given once."),
  BAD_PARAMETER(400, "Bad query parameter", "The parameter's value is invalid."),
  BAD_HEADER(
      400,
      "Bad header",
      "The header's value is invalid, or the header does not apply to this route."),
  UNEXPECTED_BODY(400, "Unexpected body", "This method takes no request body on this route."),
  BAD_JSON(
      400,
      "Bad JSON",
      "The body is not a single JSON object in UTF-8 without repeated names, or it is nested too"
          + " deeply, or contains a name or a number that is too long."),
  UNKNOWN_FIELD(400, "Unknown field", "This route does not accept a field of the JSON object."),
  BAD_FIELD(400, "Bad field", "A field of the JSON object is missing or of the wrong type."),
  BAD_DURATION(
      400,
      "Bad duration",
      "A duration is a number with its unit: 500ms, 1.5s, 15s, 1m30s, 1h, 1d."),
  HTTPS_REQUIRED(
      400, "HTTPS required", "This port accepts only HTTPS, and the request came as plain HTTP."),
  CERTIFICATE_REQUIRED(
      401,
      "Client certificate required",
      "The request needs a client certificate issued by the CA of this cluster, or an auth token:"
          + " curl --cacert ca.crt --cert tls.crt --key tls.key"),
  UNAUTHENTICATED(
      401,
      "Not authenticated",
      "Permissions are enforced, and the request has no valid credentials. Send an auth token in"
          + " the header Authorization, or use a client certificate."),
  FORBIDDEN(
      403, "Forbidden", "The client's user has no role with the permission in the field needs."),
  ACL_DENIED(
      403,
      "Denied by an ACL",
      "The ACL of a znode in ZooKeeper's tree names none of the client's identities. Send digest"
          + " credentials in the header Lockstep-Digest."),
  CROSS_ORIGIN(
      403,
      "Cross-origin request",
      "A browser sent a write for a page from another origin, or a request at a loopback port has"
          + " a host name that is not this node's. Allow the origin with --allow-origin."),
  NO_SUCH_ROUTE(404, "No such route", "Nothing is served at this path."),
  UNKNOWN_VERB(
      404,
      "Unknown verb",
      "In the path of a POST, the text after the last colon is the verb. Write a colon in a name"
          + " as %3A."),
  KEY_NOT_FOUND(404, "Key not found", "The key does not exist."),
  LEASE_NOT_FOUND(404, "Lease not found", "No lease with this id was ever granted."),
  LATCH_NOT_FOUND(
      404, "Latch not found", "No party has arrived at a latch of this name, or it was removed."),
  NAME_NOT_FOUND(404, "Name not found", "Nothing is stored under this name."),
  GROUP_NOT_FOUND(404, "Group not found", "No group of shards has this name."),
  WORKER_NOT_FOUND(404, "Worker not found", "The group has no worker with this name or lease."),
  NODE_NOT_FOUND(404, "Znode not found", "ZooKeeper's tree has no znode with this path."),
  SESSION_NOT_FOUND(
      404,
      "ZooKeeper session not found",
      "The session of a ZooKeeper client has ended, or has never existed."),
  MEMBER_NOT_FOUND(404, "Member not found", "The cluster has no such member."),
  REQUEST_NOT_FOUND(
      404,
      "Request not found",
      "No answer is stored under this idempotency key: the request never arrived, or its answer was"
          + " deleted after a while."),
  ELECTION_VACANT(404, "Election vacant", "The election has no winner at the moment."),
  TICKET_NOT_FOUND(404, "Ticket not found", "This ticket was never issued for this name."),
  CANDIDATE_NOT_FOUND(
      404, "Candidate not found", "No candidate of the election has this owner at the moment."),
  METHOD_NOT_ALLOWED(
      405, "Method not allowed", "The header Allow names the methods of this route."),
  NOT_ACCEPTABLE(
      406,
      "Not acceptable",
      "The response is not available in a media type that the header Accept allows."),
  BODY_TIMEOUT(408, "Body too slow", "The request's body did not arrive in time."),
  NOT_HOLDER(409, "Not the holder", "Another client holds the lock, or no client does."),
  GRANT_LOST(
      409,
      "Grant lost",
      "The grant expired, was revoked or was released by force; another client may hold the lock"
          + " now."),
  GRANT_FORGOTTEN(
      409,
      "Grant forgotten",
      "This fencing token or lease does not hold the lock. Only the last 16 ended grants are kept,"
          + " so it is unknown whether this grant was released or lost. Send an idempotency key"
          + " with a release, so that a retry gets the original answer."),
  AMBIGUOUS_TOKEN(
      409,
      "Ambiguous fencing token",
      "Several leases were granted the shared lock or permits at one revision, and share this"
          + " fencing token: send the lease instead."),
  MODE_CONFLICT(
      409,
      "Mode conflict",
      "The lease holds the lock, or waits for it, in the other mode. The mode of a grant never"
          + " changes: release it or leave the queue, then acquire again."),
  LOCKS_DIFFER(
      409,
      "Locks differ",
      "The lease holds the lock, or waits for it, together with a different set of locks. Locks"
          + " that are acquired together are released together: release them and acquire again, or"
          + " use another lease."),
  PERMITS_DIFFER(
      409,
      "Permits differ",
      "The lease holds a different number of the semaphore's permits, or waits for a different"
          + " number. That number never changes: release the permits and acquire again, or use"
          + " another lease."),
  DEADLOCK(
      409,
      "Deadlock",
      "The wait was part of a deadlock, and the request has asked to fail in that case. Release"
          + " your grants before you try again."),
  SEPARATE_LEASE(
      409,
      "Separate lease",
      "A new ttl and a delayed release need a grant that was acquired with a ttl. This one was"
          + " acquired with an existing lease."),
  SEMAPHORE_LIMIT_DIFFERS(
      409,
      "Semaphore limit differs",
      "The semaphore is in use with a different limit. The limit can change only when no client"
          + " holds or waits for permits. Wait until then, or use another name."),
  KEYS_CHANGED(
      409,
      "Keys changed",
      "A key changed after the preview of a revert, or after the revision of an undo."),
  CONDITIONS_FALSE(
      409,
      "Conditions false",
      "A condition of the transaction does not hold, and there is no \"else\". Nothing was done."),
  SEQUENCE_WAITING(
      409,
      "Sequence waiting",
      "After a restore, the sequence must skip ahead, but that would pass its maximum. It gives no"
          + " ids until an administrator forces its next id."),
  SEQUENCE_BOUND(
      409,
      "Sequence bound",
      "The next id is above the maximum, or the maximum is below a reserved id. The sequence is"
          + " unchanged."),
  LIMIT_DIFFERS(
      409,
      "Limit differs",
      "This latch or pool was created with a different size or layout, which cannot change: send"
          + " the stored one, or use another name."),
  NAME_IN_USE(
      409,
      "Name in use",
      "A period of this name is still claimed, this group has workers,"
          + " or worker ids of this pool are leased or in"
          + " quarantine. Finish the work or revoke the leases, or retry later."),
  COUNT_DIFFERS(
      409,
      "Count differs",
      "The group has another number of shards: send that count or none, or resize the group."),
  WORKER_EXISTS(
      409,
      "Worker exists",
      "A worker of this name has a lease: use another name, or wait until that lease has ended."),
  SHARD_NOT_MOVING(
      409,
      "Shard not moving",
      "The worker was not asked to release this shard. To give up all shards, delete the lease."),
  PERIOD_DONE(409, "Period done", "The work of this period is already done."),
  KEY_WITHOUT_LEASE(
      409, "Key without a lease", "The key has no lease to renew: it stays until it is deleted."),
  NOT_A_NUMBER(
      409,
      "Not a number",
      "The value of a counter must be a decimal integer of 64 bits; this key's value is not."),
  OUT_OF_BOUNDS(
      409,
      "Out of bounds",
      "The sum is below min or above max. The counter is unchanged, and value shows it."),
  ALREADY_MEMBER(
      409, "Already a member", "A member already has this id, or uses this data directory."),
  CHANGE_IN_FLIGHT(
      409,
      "Membership change in flight",
      "Another membership change is not complete yet; only one runs at a time."),
  QUORUM_WOULD_BE_LOST(
      409,
      "Quorum would be lost",
      "Too few voters respond to commit the change, or to commit anything after it."),
  NOT_CAUGHT_UP(
      409,
      "Not caught up",
      "The learner has not replicated the leader's log yet, so it cannot become a voter."),
  NODE_EXISTS(409, "Znode exists", "ZooKeeper's tree already has a znode with this path."),
  NODE_CHANGED(
      409, "Znode changed", "The znode has another version, or is newer than the preview."),
  NODE_NOT_EMPTY(409, "Znode not empty", "The znode has children. Delete the subtree instead."),
  NODE_EPHEMERAL(
      409,
      "Ephemeral znode",
      "Only its ZooKeeper session can change an ephemeral znode, and it takes no children."),
  IMPORT_REFUSED(
      409,
      "Import refused",
      "A znode of the import is invalid, or differs from the tree. No znode was written."),
  LEVEL_TOO_LOW(
      409,
      "Level too low",
      "The request needs a higher cluster level. Raise the level once all members run the new"
          + " version."),
  MEMBER_TOO_OLD(
      409,
      "Member too old",
      "A member runs a version of Lockstep that does not support the requested level, or does not"
          + " report its version."),
  TOO_MANY_MEMBERS(409, "Too many members", "The cluster has the maximum number of members."),
  LEASE_EXPIRED(
      410, "Lease expired", "The lease has expired or was revoked; its id is never used again."),
  TICKET_ENDED(410, "Ticket ended", "The request left the queue, or its grant has ended."),
  COMPACTED(410, "Compacted", "The requested revision is no longer stored."),
  CLUSTER_MISMATCH(
      410,
      "Cluster mismatch",
      "The request demands another cluster or epoch, or continues after a revision that this"
          + " cluster has not reached."),
  REVISION_MISMATCH(412, "Revision mismatch", "The key is not at the revision in the condition."),
  KEY_EXISTS(412, "Key exists", "The condition requires that the key does not exist."),
  KEY_MISSING(412, "Key missing", "The condition requires that the key exists."),
  STALE_TOKEN(
      412,
      "Stale fencing token",
      "The grant in If-Lock or a similar header is not held with the given fencing token. With"
          + " status 409, the fence has accepted a newer fencing token."),
  BODY_TOO_LARGE(413, "Body too large", "The request's body is over the limit."),
  VALUE_TOO_LARGE(413, "Value too large", "The value is over the limit."),
  TARGET_TOO_LONG(414, "Request target too long", "The request line is over the limit."),
  UNSUPPORTED_MEDIA(
      415,
      "Unsupported media",
      "A body must not have a Content-Encoding and must not be multipart."),
  KEY_LENGTH(422, "Key length out of range", "A key is 1 to 1,024 bytes."),
  NAME_LENGTH(
      422, "Name length out of range", "A name is 1 to 1,024 bytes, that of a group 1 to 255."),
  TTL_OUT_OF_RANGE(422, "TTL out of range", "A time to live must be within its limits."),
  DURATION_OUT_OF_RANGE(422, "Duration out of range", "A duration must be within its limits."),
  TOO_MANY_KEYS(
      422,
      "Too many keys",
      "The prefix has more keys than one request may delete: set limit, and repeat."),
  PREFIX_IS_EVERYTHING(
      422,
      "The prefix is everything",
      "Deleting the empty prefix deletes every key: add all=true to confirm."),
  COUNTER_OVERFLOW(
      422, "Counter overflow", "The sum does not fit into 64 bits. The counter is unchanged."),
  IDS_EXHAUSTED(
      422,
      "Ids exhausted",
      "The sequence has too few ids left up to its maximum, or too few timestamps below 2^60."),
  DUPLICATE_KEY(
      422,
      "Key written twice",
      "A branch of the transaction writes a key more than once, or writes and deletes it. A key"
          + " changes only once at a revision: keep only the last write."),
  REVERT_TOO_LARGE(422, "Revert too large", "The revert covers too many keys or bytes."),
  TRANSACTION_TOO_LARGE(
      422,
      "Transaction too large",
      "The transaction would compare, read, delete or return more than the limit."),
  TOO_MANY_ITEMS(
      422,
      "Too many items",
      "A list in the request, or the work for its items, is over the limit."),
  REQUEST_MISMATCH(
      422,
      "Idempotency key reused",
      "This idempotency key was used for another request; nothing was done."),
  REQUEST_SUPERSEDED(
      422,
      "Request superseded",
      "The client session in the idempotency key has already sent a request with a higher number."
          + " This attempt was not applied, but an earlier one may have been."),
  NOT_ALLOWED(
      422,
      "Not allowed",
      "The request is well-formed, but a value or a combination of values is not allowed."),
  NOT_BATCHABLE(
      422,
      "Not batchable",
      "A batch cannot carry this call, the batch has come through a proxy, or the node has no room"
          + " for it. Nothing was done: send the call as a request of its own."),
  LOCK_HELD(
      423,
      "Lock held",
      "Other clients hold or wait for the lock, or too few permits are free. The request is no"
          + " longer queued."),
  PERIOD_RUNNING(
      423,
      "Period running",
      "Another client is doing the work of this period. If its lease expires, the period can be"
          + " claimed again."),
  TOO_MANY_CONNECTIONS(
      429, "Too many connections", "This client address has the maximum number of connections."),
  TOO_MANY_KEYS_ON_LEASE(
      429, "Too many keys on the lease", "The lease has the maximum number of keys."),
  POOL_EXHAUSTED(
      429,
      "Pool exhausted",
      "Every number of the pool is leased, or in quarantine after a lost lease."),
  TOO_MANY_WORKERS(429, "Too many workers", "The group has the maximum number of workers."),
  TOO_MANY_GROUPS(429, "Too many groups", "The cluster has the maximum number of shard groups."),
  QUEUE_FULL(429, "Queue full", "The maximum number of requests are waiting for this lock."),
  ANSWERS_FULL(
      429,
      "Answers full",
      "The table of stored answers is full, and all of them are too recent to delete. Requests with"
          + " an idempotency key are refused for now."),
  PREFIX_QUOTA_EXCEEDED(
      429,
      "Prefix quota exceeded",
      "A key prefix has reached a limit of its quota; deletes still work."),
  USER_QUOTA_EXCEEDED(
      429,
      "User quota exceeded",
      "The user has reached a limit of its quota; renewals, releases and deletes still work."),
  RATE_LIMITED(
      429,
      "Rate limited",
      "A quota limits the requests per second, the open requests, or the history that writes"
          + " create. The request can pass later."),
  HEADERS_TOO_LARGE(431, "Headers too large", "The request's headers are over the limit."),
  INTERNAL(500, "Internal error", "A bug in Lockstep; see the log of this node."),
  NO_LEADER(503, "No leader", "No leader accepted the request in time."),
  OVERLOADED(503, "Overloaded", "Too many requests are pending, or the leader cannot commit."),
  SHUTTING_DOWN(503, "Shutting down", "This node is stopping: use another one."),
  KEY_NOT_PUBLISHED(
      503,
      "Key not published",
      "This node's signing key is not published yet, so it cannot sign grants. Nothing was done:"
          + " retry, or use another node."),
  TOO_STALE(
      503,
      "Too stale",
      "This node has not confirmed within max_staleness that its state is current:"
          + " retry, use another node, or allow a larger max_staleness."),
  DIVERGED(
      503,
      "State diverged",
      "This node's state differs from that of a majority of the voters, or no majority of them"
          + " agrees. It serves no requests: use another node."),
  REVISION_NOT_REACHED(
      504,
      "Revision not reached",
      "This node did not reach min_revision or at_revision in time: retry, or use another node."
          + " Send only revisions that you got from a response."),
  NOT_CONFIRMED(
      504, "Read not confirmed", "No majority confirmed in time that the state is current: retry."),
  OUTCOME_UNKNOWN(
      504,
      "Outcome unknown",
      "The request was not confirmed in time, and may or may not take effect. With an idempotency"
          + " key it is safe to repeat."),
  QUOTA_EXCEEDED(
      507, "Quota exceeded", "The state has reached quota_bytes; deletes and releases still work."),
  NO_SPACE(
      507,
      "No space",
      "The disk of the leader's log is nearly full; deletes and releases still work.");

  private final int status;
  private final String title;
  private final String meaning;
  private final String text;

  ProblemCode(int status, String title, String meaning) {
    this.status = status;
    this.title = title;
    this.meaning = meaning;
    this.text = name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
  }

  /** The usual HTTP status of this code. */
  public int status() {
    return status;
  }

  public String title() {
    return title;
  }

  /** The explanation at {@code /v1/problems/{code}}. */
  public String meaning() {
    return meaning;
  }

  /** The code in responses, such as {@code lock-held}. */
  public String text() {
    return text;
  }

  /** The code with this text; null for none. */
  public static @Nullable ProblemCode ofText(String text) {
    for (ProblemCode code : values()) {
      if (code.text.equals(text)) {
        return code;
      }
    }
    return null;
  }
}
