package io.lockstep.http.keys;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;

/**
 * Writes the results of a transaction. Each result starts with the name of its operation and the
 * key.
 */
final class TxnResults {
  private TxnResults() {}

  static void write(
      Exchange exchange, JsonWriter json, Operation operation, Result.Success result) {
    json.begin();
    switch (operation) {
      case Operation.Put put -> {
        json.key("put", put.key());
        if (result instanceof Result.TtlKeyPut done) {
          Keys.write(json.field("created", done.created()), done.meta());
          LeaseFields.write(exchange, json, done.ttlMillis(), done.expiresInMillis());
        } else {
          Result.KeyPut done = Mutations.expect(Result.KeyPut.class, result);
          Keys.write(json.field("created", done.created()), done.meta());
        }
      }
      case Operation.Add add -> {
        Result.Added done = Mutations.expect(Result.Added.class, result);
        json.key("add", add.key())
            .field("value", Long.toString(done.value()))
            .field("created", done.created());
        Keys.write(json, done.meta());
      }
      case Operation.Get get ->
          write(json, get, Mutations.expect(Result.RecordsFound.class, result));
      case Operation.Delete delete -> {
        Result.KeysDeleted done = Mutations.expect(Result.KeysDeleted.class, result);
        json.key("delete", delete.range().from());
        if (isPrefix(delete.range())) {
          json.field("prefix", true).field("deleted", done.deleted()).field("more", done.more());
        } else {
          json.field("deleted", done.deleted());
        }
      }
      case Operation.Find find -> throw new IllegalStateException("/v1/txn has no operation find");
      case Operation.Rewrite rewrite ->
          throw new IllegalStateException("/v1/txn has no operation rewrite");
      case Operation.Nested nested ->
          throw new IllegalStateException("/v1/txn has no nested transactions");
    }
    json.end();
  }

  private static void write(JsonWriter json, Operation.Get get, Result.RecordsFound found) {
    json.key("get", get.range().from());
    if (!isPrefix(get.range())) {
      json.field("found", !found.records().isEmpty());
      if (!found.records().isEmpty()) {
        Keys.writeContent(json, found.records().getFirst());
      }
      return;
    }
    json.field("prefix", true).name(get.keysOnly() ? "keys" : "items").beginArray();
    for (KeyRecord record : found.records()) {
      if (get.keysOnly()) {
        Keys.writeElement(json, record.key());
      } else {
        // Forwarded and stored answers have no times and authors, so no result shows them.
        Keys.writeContent(json.begin().key("key", record.key()), record).end();
      }
    }
    json.endArray().field("count", found.count()).field("more", found.more());
  }

  private static boolean isPrefix(KeyRange range) {
    return !range.equals(KeyRange.of(range.from()));
  }
}
