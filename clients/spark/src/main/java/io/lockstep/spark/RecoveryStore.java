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
import java.util.function.Consumer;
import org.apache.spark.deploy.master.PersistenceEngine;
import org.apache.spark.serializer.Serializer;
import org.apache.spark.serializer.SerializerInstance;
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
 * knows the stored state, and the next master recovers from that state. That includes errors, and
 * the checked exceptions that Scala throws without declaring them.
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
    byte[] value = serialize(object);
    try {
      write(keys -> keys.put(Bytes.of(namespace.key(name)), Bytes.of(value)));
    } catch (LockstepException e) {
      if (isTooLarge(e)) {
        String advice = "Shorten its configuration, environment or arguments.";
        throw new IllegalArgumentException(
            "%s has %s bytes, which is too large for a value in Lockstep. %s"
                .formatted(name, value.length, advice),
            e);
      }
      throw e;
    }
  }

  @Override
  public void unpersist(String name) {
    write(keys -> keys.delete(namespace.key(name)));
  }

  @Override
  public <T> Seq<T> read(String prefix, ClassTag<T> type) {
    try {
      List<T> objects = new ArrayList<>();
      for (KeyValue item : namespace.list(namespace.key(prefix))) {
        SerializerInstance reader = serializer.newInstance();
        try {
          objects.add(reader.deserialize(ByteBuffer.wrap(item.value().toArray()), type));
        } catch (Exception e) {
          // One object of another version of Spark must not stop every master.
          LOG.warn("Skipping the key {}, which Spark cannot read. Delete it.", item.key(), e);
        }
      }
      return CollectionConverters.asScala(objects).toList();
    } catch (Throwable e) {
      resign(e);
      throw e;
    }
  }

  private byte[] serialize(Object object) {
    try {
      ByteBuffer buffer = serializer.newInstance().serialize(object, ClassTag.Any());
      byte[] value = new byte[buffer.remaining()];
      buffer.get(value);
      return value;
    } catch (Throwable e) {
      resign(e);
      throw e;
    }
  }

  /** A refused write leaves the stored state known, so the term continues. */
  private void write(Consumer<KeyValues> change) {
    try {
      change.accept(guardedKeys());
    } catch (LockstepException e) {
      if (!isTooLarge(e) && e.outcome() != Outcome.NOT_APPLIED) {
        resign(e);
      }
      throw e;
    } catch (Throwable e) {
      resign(e);
      throw e;
    }
  }

  /** A proxy's own 413 says nothing about the outcome. */
  private static boolean isTooLarge(LockstepException e) {
    return e.status() == 413 && !e.code().equals("bad-response");
  }

  private void resign(Throwable cause) {
    Term present = term;
    if (present != null) {
      // The master exits when the term ends, so the log comes first.
      try {
        LOG.error("This master resigns, because it cannot read or store its state.", cause);
      } finally {
        present.end();
      }
    }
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
