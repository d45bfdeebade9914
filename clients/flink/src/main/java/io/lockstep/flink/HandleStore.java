package io.lockstep.flink;

import io.lockstep.client.Condition;
import io.lockstep.client.ConflictException;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.ha.Namespace;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.runtime.persistence.StateHandleStore;
import org.apache.flink.runtime.persistence.StringResourceVersion;
import org.apache.flink.runtime.persistence.filesystem.FileSystemStateStorageHelper;
import org.apache.flink.runtime.state.RetrievableStateHandle;
import org.apache.flink.runtime.state.RetrievableStreamStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each object in a file of the storage directory, and the name of that file in a key. The
 * guards of the writes replace the locks that Flink's interface mentions.
 */
final class HandleStore<T extends Serializable>
    implements StateHandleStore<T, StringResourceVersion> {
  private static final Logger LOG = LoggerFactory.getLogger(HandleStore.class);

  private final Namespace namespace;
  private final Supplier<KeyValues> guardedKeys;
  private final String prefix;
  private final Path storage;
  private final String filePrefix;
  private final FileSystemStateStorageHelper<T> files;

  HandleStore(
      Namespace namespace,
      Supplier<KeyValues> guardedKeys,
      String prefix,
      Path storage,
      String filePrefix)
      throws IOException {
    this.namespace = namespace;
    this.guardedKeys = guardedKeys;
    this.prefix = prefix;
    this.storage = storage;
    this.filePrefix = filePrefix;
    this.files = new FileSystemStateStorageHelper<>(storage, filePrefix);
  }

  @Override
  public RetrievableStateHandle<T> addAndLock(String name, T state) throws Exception {
    try {
      return write(name, state, Condition.ifAbsent());
    } catch (ConflictException e) {
      throw new AlreadyExistException("The key " + prefix + name + " exists already.", e);
    }
  }

  @Override
  public void replace(String name, StringResourceVersion version, T state) throws Exception {
    RetrievableStateHandle<T> old = getAndLock(name);
    write(name, state, Condition.ifRevision(Long.parseLong(version.getValue())));
    discard(name, old);
  }

  private RetrievableStateHandle<T> write(String name, T state, Condition condition)
      throws Exception {
    KeyValues writer = guardedKeys.get();
    RetrievableStateHandle<T> handle = files.store(state);
    Path file = ((StreamStateHandle) handle).maybeGetPath().orElseThrow();
    Json value = Json.object().put("file", file.getName()).put("bytes", handle.getStateSize());
    try {
      writer.put(prefix + name, value.toString(), condition);
      return handle;
    } catch (LockstepException e) {
      if (e.outcome() != Outcome.NOT_APPLIED) {
        throw new PossibleInconsistentStateException(
            "Lockstep may have written " + prefix + name + ", so its files stay.", e);
      }
      discard(name, handle);
      throw e;
    }
  }

  @Override
  public StringResourceVersion exists(String name) {
    return namespace
        .get(prefix + name)
        .map(item -> StringResourceVersion.valueOf(Long.toString(item.modRevision())))
        .orElse(StringResourceVersion.notExisting());
  }

  @Override
  public RetrievableStateHandle<T> getAndLock(String name) throws IOException, NotExistException {
    String key = prefix + name;
    return handleOf(
        namespace
            .get(key)
            .orElseThrow(() -> new NotExistException("There is no key " + key + ".")));
  }

  /** Fails for a damaged key: a job that skipped its newest checkpoint would repeat its output. */
  @Override
  public List<Tuple2<RetrievableStateHandle<T>, String>> getAllAndLock() throws IOException {
    List<Tuple2<RetrievableStateHandle<T>, String>> handles = new ArrayList<>();
    for (KeyValue item : namespace.list(prefix)) {
      handles.add(Tuple2.of(handleOf(item), nameOf(item)));
    }
    return handles;
  }

  @Override
  public List<String> getAllHandles() {
    return namespace.list(prefix).stream().map(this::nameOf).toList();
  }

  /** Throws if the key may still exist. After false, Flink would delete a checkpoint's files. */
  @Override
  public boolean releaseAndTryRemove(String name) throws IOException {
    Optional<KeyValue> item = namespace.get(prefix + name);
    if (item.isPresent()) {
      guardedKeys.get().delete(prefix + name);
      discard(name, handleOf(item.get()));
    }
    return true;
  }

  @Override
  public void clearEntries() {
    guardedKeys.get().deletePrefix(prefix);
  }

  @Override
  public void release(String name) {}

  @Override
  public void releaseAll() {}

  private String nameOf(KeyValue item) {
    return item.key().text().substring(prefix.length());
  }

  /** Accepts only the names of this store's files, because Flink deserializes and deletes them. */
  private RetrievableStateHandle<T> handleOf(KeyValue item) throws IOException {
    String damaged = "The key " + item.key().text() + " names no valid file. Undo its last change.";
    try {
      Json value = Json.parse(item.text());
      String file = value.text("file");
      if (!file.matches(filePrefix + "\\w+")) {
        throw new IOException(damaged);
      }
      return new RetrievableStreamStateHandle<>(new Path(storage, file), value.number("bytes"));
    } catch (RuntimeException e) {
      throw new IOException(damaged, e);
    }
  }

  private void discard(String name, RetrievableStateHandle<T> handle) {
    try {
      handle.discardState();
    } catch (Exception e) {
      LOG.warn("An unused file of {}{} stays in the storage directory.", prefix, name, e);
    }
  }

  @Override
  public String toString() {
    return "Lockstep's keys " + prefix;
  }
}
