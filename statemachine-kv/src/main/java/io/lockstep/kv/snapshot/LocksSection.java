package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.LockRequestCodec;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Grants;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.WaitQueue;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.lock.WaitingRequest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * Encodes the locks in a snapshot. The nodes in the {@code TicketIndex} come first, each with the
 * time of its last contact. All locks, elections and semaphores follow, sorted by name. Each is
 * followed by its grants and its queue.
 */
final class LocksSection {
  static void write(State state, ItemWriter out) throws IOException {
    SortedMap<Server, Long> lastContacts = state.tickets().lastContacts();
    Fields.writeCount(out, lastContacts.size());
    for (var server : lastContacts.entrySet()) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, server.getKey());
      item.varint(server.getValue());
      out.end();
    }
    Fields.writeCount(out, state.locks().size());
    for (Lock lock : state.locks().values()) {
      writeLock(out.begin(), lock);
      out.end();
      for (Grant grant : lock.grants().values()) {
        writeGrant(out.begin(), lock.name(), grant, state.level());
        out.end();
      }
      for (Waiter waiter : lock.queue().first(lock.queue().size())) {
        writeWaiter(out.begin(), waiter);
        out.end();
      }
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    long servers = Fields.readCount(in);
    for (long i = 0; i < servers; i++) {
      ByteReader item = in.next();
      state.locks.addServer(FieldCodec.server(item), Fields.number(item));
      item.end();
    }
    long locks = Fields.readCount(in);
    for (long i = 0; i < locks; i++) {
      state.locks.add(readLock(in, state.level), state.leases);
    }
  }

  private static void writeLock(ByteWriter out, Lock lock) {
    // The format requires this byte; it is always 0.
    FieldCodec.write(out.u8(0), lock.name());
    out.varint(lock.grants().size());
    out.varint(lock.past().size());
    for (PastGrant past : lock.past()) {
      FieldCodec.write(out.varint(past.token()), past.lease());
      out.u8(past.mode().code()).text(past.owner()).u8(past.end().code()).bool(past.tokenShared());
      out.varint(past.sinceMillis()).varint(past.endedMillis());
      if (past.end() == GrantEnd.FORCED) {
        out.text(past.reason());
      }
    }
    out.varint(lock.queue().size());
    if (lock.grants().isEmpty() && lock.queue().isEmpty()) {
      out.varint(lock.idleSinceMillis());
    }
    out.varint(lock.delayEndMillis());
    TicketId nextWaiter = lock.nextWaiter();
    out.bool(nextWaiter != null);
    if (nextWaiter != null) {
      FieldCodec.write(out, nextWaiter);
    }
  }

  private static void writeGrant(ByteWriter out, LockName lock, Grant grant, int level) {
    LockRequest request = grant.request();
    FieldCodec.write(out, grant.ticket());
    out.text(request.owner());
    FieldCodec.write(out, grant.lease());
    out.varint(grant.token()).varint(grant.sinceMillis());
    out.u8(request.mode().code()).bytes(request.value()).bool(grant.tokenShared());
    if (lock.kind() == LockKind.SEMAPHORE) {
      FieldCodec.write(out, request.permits());
    }
    out.varint(request.delayMillis()).varint(grant.requests().size());
    grant.requests().forEach(out::i64);
    if (level >= Level.SIXTH) {
      out.varint(grant.waitedMillis());
    }
  }

  private static Lock readLock(ItemReader in, int level) throws IOException {
    ByteReader item = in.next();
    if (item.u8() != 0) {
      throw new Malformed("a lock does not start with the byte 0");
    }
    LockName name = FieldCodec.lockName(item);
    Fields.checkName(name.text());
    long holders = Fields.number(item);
    List<PastGrant> past = new ArrayList<>();
    int pastGrants = FieldCodec.count(item, Lock.PAST_MAX);
    for (int i = 0; i < pastGrants; i++) {
      past.add(readPast(item));
    }
    long waiters = Fields.number(item);
    long idleSince = holders == 0 && waiters == 0 ? Fields.number(item) : 0;
    long delayEnd = Fields.number(item);
    TicketId nextWaiter = item.bool() ? FieldCodec.ticketId(item) : null;
    item.end();
    Grants grants = Grants.NONE;
    for (long i = 0; i < holders; i++) {
      grants = addGrant(grants, name, in.next(), level);
    }
    Lock lock = new Lock(name, grants, WaitQueue.EMPTY, past, idleSince, delayEnd, nextWaiter);
    Waiter last = null;
    for (long i = 0; i < waiters; i++) {
      Waiter waiter = readWaiter(in.next(), name);
      if (last != null && WaitQueue.ORDER.compare(last, waiter) >= 0) {
        throw new Malformed("the waiters of a lock are not in the order of their queue");
      }
      last = waiter;
      lock = lock.withWaiter(waiter);
    }
    return lock;
  }

  private static Grants addGrant(Grants before, LockName lock, ByteReader in, int level) {
    Grant grant = readGrant(in, lock, level);
    in.end();
    if (!before.isEmpty() && (before.exclusive() || grant.request().mode() == LockMode.EXCLUSIVE)) {
      throw new Malformed("a lock with an exclusive holder has another holder");
    }
    Permits permits = grant.request().permits();
    Grant other = before.latest();
    if (before.permits() + permits.count() > permits.limit()
        || other != null && other.request().permits().limit() != permits.limit()) {
      throw new Malformed(
          "the grants of a semaphore exceed its permit limit, or disagree about the limit");
    }
    return before.with(grant);
  }

  private static Grant readGrant(ByteReader in, LockName lock, int level) {
    TicketId ticket = FieldCodec.ticketId(in);
    String owner = FieldCodec.text(in);
    LeaseId lease = FieldCodec.leaseId(in);
    long token = Fields.number(in);
    long since = Fields.number(in);
    LockMode mode = FieldCodec.lockMode(in);
    Bytes value = in.bytes();
    boolean tokenShared = in.bool();
    Permits permits = lock.kind() == LockKind.SEMAPHORE ? FieldCodec.permits(in) : Permits.NONE;
    LockRequest request = new LockRequest(mode, owner, permits, Fields.number(in), 0, value, 0);
    int count = FieldCodec.count(in, WaitingRequest.COUNT_MAX);
    List<Long> requests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      requests.add(in.i64());
    }
    long waited = level >= Level.SIXTH ? Fields.number(in) : 0;
    return new Grant(ticket, lease, request, token, tokenShared, since, waited, requests);
  }

  private static PastGrant readPast(ByteReader in) {
    long token = Fields.number(in);
    LeaseId lease = FieldCodec.leaseId(in);
    LockMode mode = FieldCodec.lockMode(in);
    String owner = FieldCodec.text(in);
    GrantEnd end = end(in.u8());
    boolean tokenShared = in.bool();
    long since = Fields.number(in);
    long ended = Fields.number(in);
    String reason = end == GrantEnd.FORCED ? FieldCodec.text(in) : "";
    return new PastGrant(token, lease, mode, owner, end, tokenShared, since, ended, reason, "");
  }

  private static GrantEnd end(int code) {
    for (GrantEnd end : GrantEnd.values()) {
      if (end.code() == code) {
        return end;
      }
    }
    throw new Malformed("a past grant has the unknown end code " + code);
  }

  private static void writeWaiter(ByteWriter out, Waiter waiter) {
    FieldCodec.write(out, waiter.ticket());
    out.text(waiter.request().owner());
    FieldCodec.write(out, waiter.holder());
    out.varint(waiter.sinceMillis());
    LockRequestCodec.write(out, waiter.lock().kind(), waiter.request());
    out.varint(waiter.requests().size());
    for (WaitingRequest request : waiter.requests()) {
      out.i64(request.nonce()).varint(request.deadlineMillis());
      FieldCodec.write(out, request.server());
      out.bool(request.keepWaiting()).varint(request.queueTtlMillis()).bool(request.confirmable());
    }
    switch (waiter.status()) {
      case WaiterStatus.Connected connected -> out.u8(0);
      case WaiterStatus.Disconnected(long index) -> out.u8(1).varint(index);
      case WaiterStatus.Confirming(long index, long until) -> out.u8(2).varint(index).varint(until);
    }
  }

  private static WaiterStatus readStatus(ByteReader in) {
    int code = in.u8();
    return switch (code) {
      case 0 -> new WaiterStatus.Connected();
      case 1 -> new WaiterStatus.Disconnected(Fields.number(in));
      case 2 -> new WaiterStatus.Confirming(Fields.number(in), Fields.number(in));
      default -> throw new Malformed("a waiter has the unknown status code " + code);
    };
  }

  private static Waiter readWaiter(ByteReader in, LockName lock) {
    TicketId ticket = FieldCodec.ticketId(in);
    String owner = FieldCodec.text(in);
    LeaseSource holder = FieldCodec.leaseSource(in);
    long since = Fields.number(in);
    LockRequest request = LockRequestCodec.read(in, lock.kind(), owner);
    List<WaitingRequest> requests = readRequests(in);
    WaiterStatus status = readStatus(in);
    in.end();
    return new Waiter(ticket, lock, holder, request, since, requests, status);
  }

  private static List<WaitingRequest> readRequests(ByteReader in) {
    int count = FieldCodec.count(in, WaitingRequest.COUNT_MAX);
    if (count == 0) {
      throw new Malformed("a waiter has no acquire request");
    }
    List<WaitingRequest> requests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      requests.add(
          new WaitingRequest(
              in.i64(),
              Fields.number(in),
              FieldCodec.server(in),
              in.bool(),
              Fields.number(in),
              in.bool()));
    }
    return requests;
  }
}
