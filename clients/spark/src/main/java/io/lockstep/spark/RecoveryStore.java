package io.lockstep.spark;

import io.lockstep.client.Bytes;
import io.lockstep.client.Candidacy.Term;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.ha.Namespace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.deploy.master.PersistenceEngine;
import org.apache.spark.serializer.Serializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/**
 * Stores each worker, application and driver in a key.
 *
 * <p>Spark only logs an exception of this class. So the store ends the term if the master no longer
 * knows the stored state, and the next master recovers from that state.
 */
final class RecoveryStore extends PersistenceEngine {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryStore.class);

  private final Namespace namespace;
  private final Serializer serializer;
  private volatile @Nullable Term term;

  RecoveryStore(Namespace namespace, Serializer serializer) {
    this.namespace = namespace;
    this.serializer = serializer;
  }

  void begin(Term elected) {
    term = elected;
  }

  @Override
  public void persist(String name, Object object) {
    ByteBuffer buffer = serializer.newInstance().serialize(object, ClassTag.Any());
    byte[] value = new byte[buffer.remaining()];
    buffer.get(value);
    try {
      guardedKeys().put(Bytes.of(namespace.key(name)), Bytes.of(value));
    } catch (LockstepException e) {
      if (e.status() == 413) {
        String advice = "Shorten its configuration, environment or arguments.";
        throw new IllegalArgumentException(
            "%s has %s bytes, which is too large for a value in Lockstep. %s"
                .formatted(name, value.length, advice),
            e);
      }
      throw e.outcome() == Outcome.NOT_APPLIED ? e : resign(e);
    }
  }

  @Override
  public void unpersist(String name) {
    try {
      guardedKeys().delete(namespace.key(name));
    } catch (LockstepException e) {
      throw e.outcome() == Outcome.NOT_APPLIED ? e : resign(e);
    }
  }

  @Override
  public <T> Seq<T> read(String prefix, ClassTag<T> type) {
    List<KeyValue> items;
    try {
      items = namespace.list(namespace.key(prefix));
    } catch (LockstepException e) {
      throw resign(e);
    }
    List<T> objects = new ArrayList<>();
    for (KeyValue item : items) {
      try {
        objects.add(
            serializer.newInstance().deserialize(ByteBuffer.wrap(item.value().toArray()), type));
      } catch (Exception e) {
        // One object of another version of Spark must not stop every master.
        LOG.warn("Skipping the key {}, which Spark cannot read. Delete it.", item.key(), e);
      }
    }
    return CollectionConverters.asScala(objects).toList();
  }

  private LockstepException resign(LockstepException cause) {
    LOG.error("This master resigns, because a call to Lockstep failed. {}", cause.getMessage());
    term().end();
    return cause;
  }

  private KeyValues guardedKeys() {
    return namespace.guardedBy(term().leadership());
  }

  private Term term() {
    Term present = term;
    if (present == null) {
      throw new IllegalStateException("This master cannot write before it is elected.");
    }
    return present;
  }
}
