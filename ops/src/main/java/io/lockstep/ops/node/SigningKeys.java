package io.lockstep.ops.node;

import io.lockstep.http.locks.KeyRing;
import io.lockstep.http.locks.SigningKey;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.storage.SecretFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key pairs that this node uses to sign grants. A pair is durable before its public key is
 * published. The methods block; only one thread at a time may call them.
 */
final class SigningKeys {
  /** The age, in cluster time, at which a key is replaced. */
  static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

  private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

  /**
   * The number of pairs in the file: the newest, and the one before it. The older pair signs until
   * the newest public key is published.
   */
  private static final int KEPT = 2;

  private final SecretFile file;
  private final KeyRing ring;

  private SigningKeys(SecretFile file, List<SigningKey> keys) {
    this.file = file;
    this.ring = new KeyRing(keys);
  }

  /**
   * Loads the keys and writes nothing. There are none if the file is missing or unreadable, so call
   * {@link #createIfMissing} before any other method.
   */
  static SigningKeys load(SecretFile file, NodeId self) {
    List<SigningKey> found = List.of();
    try {
      Bytes contents = file.load();
      found = contents == null ? found : decode(contents);
    } catch (IOException | Malformed unreadable) {
      LOG.warn(
          "{} cannot read its keys for signing grants, and creates a new one: {}",
          self,
          ErrorMessage.of(unreadable));
    }
    return new SigningKeys(file, found);
  }

  /**
   * Creates a new pair if none was loaded. Old signatures stay valid, because verification needs
   * the public key only.
   */
  SigningKeys createIfMissing(NodeId self) throws IOException {
    if (ring.keys().isEmpty()) {
      LOG.info("{} creates a key for signing grants", self);
      renew();
    }
    return this;
  }

  /** The keys for signing. */
  KeyRing ring() {
    return ring;
  }

  /** Whether the published key is old enough to be replaced. */
  boolean due(KvView view, NodeId self) {
    MemberPublicKey inUse = view.members().keys().inUse(self);
    return inUse != null
        && inUse.bytes().equals(ring.keys().getFirst().publicKey())
        && view.clusterTimeMillis() - inUse.sinceMillis() > AGE_MILLIS_MAX;
  }

  /** Creates a new pair, and returns when it is durable. */
  void renew() throws IOException {
    List<SigningKey> next = new ArrayList<>();
    next.add(SigningKey.generate());
    ring.keys().stream().limit(KEPT - 1L).forEach(next::add);
    file.save(encode(next));
    ring.replace(next);
    LOG.info("created {}; grants are signed with it after it is published", next.getFirst());
  }

  private static Bytes encode(List<SigningKey> keys) {
    ByteWriter out = new ByteWriter(256).u8(keys.size());
    for (SigningKey key : keys) {
      out.bytes(key.privateKey()).bytes(key.publicKey());
    }
    return out.toBytes();
  }

  private static List<SigningKey> decode(Bytes contents) {
    ByteReader in = new ByteReader(contents);
    int count = in.u8();
    List<SigningKey> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SigningKey key = SigningKey.of(in.bytes(), in.bytes());
      if (key == null) {
        throw new Malformed("the file holds no valid key pair");
      }
      keys.add(key);
    }
    in.end();
    return keys;
  }
}
