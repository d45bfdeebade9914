package io.lockstep.http.reports;

import io.lockstep.frontend.request.Query;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a report covers.
 *
 * @param kind null for all kinds
 * @param isExact whether {@code prefix} is the whole name
 */
record ReportScope(@Nullable LockKind kind, Bytes prefix, boolean isExact) {
  static ReportScope of(Query query, @Nullable LockKind usualKind) {
    String text = query.text("kind");
    LockKind kind =
        switch (text == null ? "" : text.toLowerCase(Locale.ROOT)) {
          case "" -> usualKind;
          case "lock" -> LockKind.LOCK;
          case "election" -> LockKind.ELECTION;
          case "semaphore" -> LockKind.SEMAPHORE;
          default -> throw Query.bad("kind", "must be lock, election or semaphore");
        };
    Bytes name = query.bytes("name");
    Bytes prefix = query.bytes("prefix");
    if (name != null && prefix != null) {
      throw Query.bad("name", "and prefix exclude each other: send only one");
    }
    return new ReportScope(
        kind, name != null ? name : Objects.requireNonNullElse(prefix, Bytes.EMPTY), name != null);
  }

  boolean covers(ObjectKind object, Bytes name) {
    return (kind == null || ObjectKind.of(kind) == object)
        && (isExact ? name.equals(prefix) : name.startsWith(prefix));
  }

  boolean covers(LockName name) {
    return covers(ObjectKind.of(name.kind()), name.text());
  }

  /** Returns the locks that may be in the scope, and then null. */
  Supplier<@Nullable Lock> candidates(KvView view) {
    MapCursor<LockName, Lock> cursor =
        view.listings()
            .locks(kind == null ? LockName.lock(prefix) : new LockName(kind, prefix))
            .cursor();
    return () -> {
      Lock lock = cursor.nextValue();
      return lock != null && (kind == null || covers(lock.name())) ? lock : null;
    };
  }
}
