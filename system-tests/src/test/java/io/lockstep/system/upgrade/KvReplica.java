package io.lockstep.system.upgrade;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** A replica of this version. */
final class KvReplica implements Replica {
  private final KvStateMachine machine = new KvStateMachine(() -> {});

  @Override
  public byte[] apply(long index, long term, long clusterTimeMillis, String kind, byte[] payload) {
    Entry entry =
        new Entry(index, term, clusterTimeMillis, EntryKind.valueOf(kind), Bytes.wrap(payload));
    return ResultCodec.encode(machine.apply(entry)).toArray();
  }

  KvView view() {
    machine.publish();
    return machine.view();
  }

  ShardTable shards() {
    return ((KvSnapshot) machine.snapshot()).state().shards();
  }

  @Override
  public long hash() {
    return machine.hash().value();
  }

  @Override
  public long nextDueMillis() {
    return machine.nextDueMillis();
  }

  @Override
  public List<byte[]> snapshot() throws IOException {
    List<byte[]> chunks = new ArrayList<>();
    machine.snapshot().writeTo(chunk -> chunks.add(chunk.toArray()));
    return chunks;
  }

  @Override
  public void restore(List<byte[]> chunks) throws IOException {
    Iterator<byte[]> rest = chunks.iterator();
    machine.restore(() -> rest.hasNext() ? Bytes.wrap(rest.next()) : null);
  }
}
