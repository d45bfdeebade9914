package io.lockstep.kv.snapshot;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the locks of a snapshot, and the index of their tickets. */
final class LockTableBuilder {
  private final SortedMap<Server, Long> lastContacts = new TreeMap<>();
  private LockTable table = LockTable.EMPTY;
  private TicketIndex tickets = TicketIndex.EMPTY;
  private @Nullable LockName last;

  void addServer(Server server, long lastContactMillis) {
    if (!lastContacts.isEmpty() && lastContacts.lastKey().compareTo(server) >= 0) {
      throw new Malformed("the nodes with waiting clients are not in ascending order");
    }
    lastContacts.put(server, lastContactMillis);
  }

  /** Adds a lock, and attaches its grants and waiters to their leases. */
  void add(Lock lock, LeaseTableBuilder leases) {
    if (last != null && last.compareTo(lock.name()) >= 0) {
      throw new Malformed("the locks are not in the order of their names");
    }
    last = lock.name();
    table = table.with(lock);
    for (Grant grant : lock.grants().values()) {
      leases.attachLock(lock.name(), grant);
      tickets = tickets.withTicket(grant.ticket(), lock.name());
    }
    for (Waiter waiter : lock.queue().first(lock.queue().size())) {
      LeaseId lease = waiter.lease();
      if (lease != null) {
        leases.attachWaiter(lease, lock.name(), waiter.ticket());
      }
      tickets = tickets.with(waiter, 0);
    }
  }

  /** Replaces a lock with one that has the same grants and waiters. */
  void replace(Lock lock) {
    table = table.with(lock);
  }

  LockTable table() {
    return table;
  }

  TicketIndex tickets() {
    if (!lastContacts.keySet().containsAll(tickets.servers())) {
      throw new Malformed("a node with waiting clients has no time of last contact");
    }
    return tickets.restored(lastContacts);
  }
}
