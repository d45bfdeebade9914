package io.lockstep.http.keys;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code PUT /v1/kv/{key}}: writes a key. */
public final class KvPut {
  /** The part of an error message that describes a valid content type. */
  static final String CONTENT_TYPE_RULE = "must be 1 to 256 printable ASCII characters";

  private static final String BINARY = "application/octet-stream";

  /** The type that curl declares by default. It says nothing about the value. */
  private static final String FORM = "application/x-www-form-urlencoded";

  private final Coordinator coordinator;
  private final Mutations mutations;

  public KvPut(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Bytes key = Keys.of(exchange);
    Keys.require(key);
    Query query = exchange.query();
    LeaseBinding lease = lease(query);
    KeyCondition condition =
        Conditions.of(
            exchange.list(HttpHeaders.IF_MATCH), exchange.list(HttpHeaders.IF_NONE_MATCH), query);
    boolean returnCurrent = returnCurrent(exchange);
    query.finish();
    AcceptHeader.json(exchange);
    List<LockGuard> guards = GuardHeaders.parse(exchange::headers);
    String declared = contentType(exchange.single(HttpHeaders.CONTENT_TYPE));
    exchange.body(
        coordinator.view().limits().smallValueBytesMax(),
        ProblemCode.VALUE_TOO_LARGE,
        value ->
            mutations.submit(
                exchange,
                new Command.Put(
                    key,
                    value,
                    declared == null ? guessContentType(value) : declared,
                    lease,
                    condition,
                    guards,
                    returnCurrent),
                value,
                (x, applied, result) -> render(x, key, applied, result)));
  }

  /**
   * Whether the client wants the current key in the response if its condition fails: {@code
   * return=current}.
   */
  static boolean returnCurrent(Exchange exchange) {
    String content = exchange.query().text("return");
    if (content == null) {
      return false;
    }
    if (!content.equals("current")) {
      throw Query.bad("return", "must be current");
    }
    exchange.refuseInBatch("return=current, because the value may be large");
    return true;
  }

  private LeaseBinding lease(Query query) {
    String lease = query.text("lease");
    boolean keep = query.flag("keep_lease");
    String ttl = query.text("ttl");
    if (ttl != null) {
      if (lease != null || keep) {
        throw Query.bad("ttl", "creates a lease for this key: omit lease and keep_lease");
      }
      return new LeaseBinding.OwnTtl(TimeToLive.of(ttl), coordinator.nonce());
    }
    if (lease == null) {
      return keep ? new LeaseBinding.KeepLease() : new LeaseBinding.Detach();
    }
    if (keep) {
      throw Query.bad("keep_lease", "cannot be combined with lease");
    }
    LeaseId id = LeaseId.parse(lease);
    if (id == null) {
      throw Query.bad("lease", "must be a lease id");
    }
    return new LeaseBinding.Attach(id);
  }

  /** The content type that the client declares; null if it declares none. */
  private static @Nullable String contentType(@Nullable String header) {
    if (header == null || header.isBlank() || header.toLowerCase(Locale.ROOT).startsWith(FORM)) {
      return null;
    }
    if (!isContentType(header)) {
      throw new ProblemException(ProblemCode.BAD_HEADER, "Content-Type " + CONTENT_TYPE_RULE);
    }
    return header;
  }

  /** Whether the type can be stored with a value. Raw reads return it as a header. */
  static boolean isContentType(String text) {
    boolean printable = !text.isBlank() && text.length() <= FieldCodec.TEXT_BYTES_MAX;
    for (int i = 0; i < text.length() && printable; i++) {
      printable = text.charAt(i) >= 0x20 && text.charAt(i) < 0x7f;
    }
    return printable;
  }

  static String guessContentType(Bytes value) {
    return Utf8.valid(value) ? KeyFields.TEXT : BINARY;
  }

  private static void render(
      Exchange exchange, Bytes key, AppliedResult applied, Result.Success result) {
    if (result instanceof Result.TtlKeyPut put) {
      JsonWriter json = begin(exchange, key, put.meta());
      LeaseFields.write(exchange, json, put.ttlMillis(), put.expiresInMillis());
      exchange.answer(put.created() ? 201 : 200, applied.revision(), json.end());
      return;
    }
    Result.KeyPut put = Mutations.expect(Result.KeyPut.class, result);
    JsonWriter json = begin(exchange, key, put.meta());
    exchange.answer(put.created() ? 201 : 200, applied.revision(), json.end());
  }

  private static JsonWriter begin(Exchange exchange, Bytes key, KeyMeta meta) {
    exchange.with(HttpHeaders.ETAG, Keys.etag(meta.modRevision()));
    JsonWriter json = exchange.json().begin().key("key", key).field("revision", meta.modRevision());
    return Keys.write(json, meta);
  }
}
