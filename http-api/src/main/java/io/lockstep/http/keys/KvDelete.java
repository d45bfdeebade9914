package io.lockstep.http.keys;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/** {@code DELETE /v1/kv/{key}} and {@code DELETE /v1/kv/{prefix}?prefix}: deletes keys. */
public final class KvDelete {
  private static final long LIMIT_MAX = 10_000;

  private final Mutations mutations;

  public KvDelete(Mutations mutations) {
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Bytes key = Keys.of(exchange);
    exchange.refuseBody();
    Query query = exchange.query();
    boolean prefix = query.flag("prefix");
    if (prefix) {
      exchange.record().variant("prefix");
      exchange.refuseInBatch("a delete of several keys");
    }
    AcceptHeader.json(exchange);
    List<LockGuard> guards = GuardHeaders.parse(exchange::headers);
    Command command =
        prefix ? deletePrefix(exchange, key, guards) : deleteKey(exchange, key, guards);
    mutations.submit(exchange, command, Bytes.EMPTY, KvDelete::render);
  }

  private static Command deleteKey(Exchange exchange, Bytes key, List<LockGuard> guards) {
    Keys.require(key);
    Query query = exchange.query();
    KeyCondition condition =
        Conditions.of(
            exchange.list(HttpHeaders.IF_MATCH), exchange.list(HttpHeaders.IF_NONE_MATCH), query);
    boolean returnCurrent = KvPut.returnCurrent(exchange);
    query.finish();
    return new Command.Delete(key, condition, guards, returnCurrent);
  }

  private static Command deletePrefix(Exchange exchange, Bytes prefix, List<LockGuard> guards) {
    Query query = exchange.query();
    long limit = query.number("limit", 1, LIMIT_MAX, 0);
    boolean all = query.flag("all");
    query.finish();
    if (exchange.list(HttpHeaders.IF_MATCH) != null
        || exchange.list(HttpHeaders.IF_NONE_MATCH) != null) {
      throw new ProblemException(
          ProblemCode.BAD_HEADER, "If-Match and If-None-Match apply to one key, not to a prefix");
    }
    Keys.requirePrefix(prefix);
    if (prefix.isEmpty() && !all) {
      throw new ProblemException(
          ProblemCode.PREFIX_IS_EVERYTHING,
          "the empty prefix deletes every key: add all=true to confirm");
    }
    return new Command.DeletePrefix(prefix, limit, guards);
  }

  private static void render(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.KeysDeleted deleted = Mutations.expect(Result.KeysDeleted.class, result);
    exchange.answer(
        200,
        applied.revision(),
        exchange
            .json()
            .begin()
            .field("deleted", deleted.deleted())
            .field("more", deleted.more())
            .field("revision", applied.revision())
            .end());
  }
}
