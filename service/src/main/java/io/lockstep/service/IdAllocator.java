package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.Timing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Allocates the ids of sequences on the leader, from blocks that it has reserved through the log.
 * Runs on the service loop.
 *
 * <h2>Why an id is greater than all ids returned before its request began</h2>
 *
 * The leader allocates the ids of a block in order, after the request has arrived. Then a read
 * round begins. When the round completes, this node's state includes everything that was
 * acknowledged before the round began. The leader returns the ids only if this state shows that the
 * block is still valid: since its reservation, no other node has reserved ids, and no command has
 * taken new ids through the log. So there was a moment during the request at which no node had
 * returned a greater id.
 *
 * <p>A request with an idempotency key needs no read round. A log entry stores its ids, and the
 * state machine checks the block when it applies the entry. For such a request, the argument above
 * holds for the moment at which the entry is applied.
 *
 * <h2>Which ids are lost</h2>
 *
 * When another node becomes leader, the remaining ids of the block are lost. This is never more
 * than one block, because the leader reserves more ids only when the block has too few for the
 * waiting requests. The first block has no spare ids, and each later one at most as many as the
 * leader has allocated before. So a sequence never loses more ids than it has used.
 */
final class IdAllocator {
  /** How many ids an entry reserves in addition to those already requested, at most. */
  static final long BLOCK_IDS = 1_000;

  /** How far ahead of the wall clock stamps are reserved. */
  static final long AHEAD_MILLIS = 3_000;

  /** The most sequences whose blocks are kept; the least recently used one is dropped. */
  static final int BLOCKS_MAX = 10_000;

  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final CoordinatorParts parts;
  private final LevelGate gate;
  private final WallClock time;
  private final LinearizableReads reads;
  private final String principal;
  private final ConcurrentLinkedQueue<IdRequest> arrived = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final LinkedHashMap<Bytes, IdBlock> blocks =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
  private List<Allocation> unconfirmed = new ArrayList<>();

  /**
   * A random number that identifies this run of the node in its reservations; 0 until the first
   * reservation.
   */
  private long owner;

  /**
   * Ids that are allocated to a request but not yet confirmed. The client gets them only if their
   * block, identified by {@link Sequence#since}, is still valid after the read round.
   */
  private record Allocation(IdRequest request, IdsTaken ids, long since) {}

  IdAllocator(
      CoordinatorParts parts,
      LevelGate gate,
      WallClock time,
      LinearizableReads reads,
      String principal) {
    this.parts = parts;
    this.gate = gate;
    this.time = time;
    this.reads = reads;
    this.principal = principal;
  }

  /** Completes {@code proposal} with ids of the sequence. Callable from any thread. */
  void allocate(Proposal proposal, Request request, TakeIds take) {
    proposal.queued();
    enqueue(new IdRequest(proposal, request, take, parts.clock().nanoTime()));
  }

  private void enqueue(IdRequest request) {
    arrived.add(request);
    if (scheduled.compareAndSet(false, true)) {
      parts.service().execute(this::serveArrived);
    }
  }

  private void serveArrived() {
    scheduled.set(false);
    for (IdRequest next = arrived.poll(); next != null; next = arrived.poll()) {
      if (parts.raft().status().isLeader()) {
        Bytes name = next.take().name();
        IdBlock block = blocks.computeIfAbsent(name, key -> new IdBlock());
        block.waiting().add(next);
        serveWaiting(name, block);
      } else {
        fail(next, new Outcome.NotLeader(null));
      }
    }
    confirm();
    dropOldBlocks();
  }

  /** Serves waiting requests in their order, until the block must be extended. */
  private void serveWaiting(Bytes name, IdBlock block) {
    long stampMin = time.millis() << Sequence.STAMP_COUNT_BITS;
    while (!block.reserving && !block.waiting().isEmpty()) {
      IdRequest next = block.waiting().peek();
      if (block.suffices(next.take(), stampMin)) {
        block.waiting().remove();
        allocated(next, block.take(next.take(), stampMin), block.since());
      } else if (needsOwnEntry(next) || passesMax(block, next.take())) {
        block.waiting().remove();
        takeThroughLog(next, stampMin);
      } else {
        reserve(name, block, stampMin);
      }
    }
  }

  /**
   * Whether a request must count against the quota of its user, which a reservation does not: it
   * creates the sequence, or a block would serve only a few requests of its size.
   */
  private boolean needsOwnEntry(IdRequest request) {
    KvView view = parts.views().get();
    return view.usage().quotas().get(QuotaSubject.user(request.request().author())) != null
        && (request.take().count() > BLOCK_IDS / 10
            || view.sequence(request.take().name()).since() == 0);
  }

  /** Whether no reservation can serve a request. The state machine then gives the reason. */
  private boolean passesMax(IdBlock block, TakeIds take) {
    return take.count() > block.left() + parts.views().get().sequence(take.name()).left();
  }

  private void takeThroughLog(IdRequest request, long stampMin) {
    TakeIds take = request.take();
    propose(
        request,
        new TakeIds(
            take.name(), take.count(), take.stamped(), 0, 0, take.stamped() ? stampMin : 0));
  }

  private void propose(IdRequest request, TakeIds take) {
    if (request.proposal().begin()) {
      Request entry = new Request(request.request().principal(), request.request().key(), take);
      gate.propose(RequestCodec.encode(entry), request.proposal());
    }
  }

  /**
   * Queues the ids for confirmation by a read round. If the request has an idempotency key, stores
   * them in the log instead.
   */
  private void allocated(IdRequest request, IdsTaken ids, long since) {
    if (request.request().key() == null) {
      unconfirmed.add(new Allocation(request, ids, since));
    } else {
      TakeIds take = request.take();
      TakeIds stored =
          new TakeIds(
              take.name(), take.count(), take.stamped(), since, ids.first(), ids.stampFirst());
      propose(request, stored);
    }
  }

  private void reserve(Bytes name, IdBlock block, long stampMin) {
    block.reserving = true;
    if (owner == 0) {
      owner = parts.nonces().getAsLong() | 1;
    }
    long missing = block.missingIds();
    long stampsUntil = block.stampsNeededUntil(stampMin);
    // Near a maximum, a change of the leader must not lose the remaining ids.
    long spareMax = Math.min(BLOCK_IDS, parts.views().get().sequence(name).left() / 100);
    long spare = Math.min(spareMax, block.used());
    // Stamps that are ahead of the clock must not get further ahead with each leader.
    long stampsAhead =
        Math.max(
            stampMin + (AHEAD_MILLIS << Sequence.STAMP_COUNT_BITS),
            stampsUntil + (1L << Sequence.STAMP_COUNT_BITS));
    ReserveIds reserve =
        new ReserveIds(
            name, missing == 0 ? 0 : missing + spare, owner, stampsUntil == 0 ? 0 : stampsAhead);
    Request request = new Request(principal, null, reserve);
    gate.propose(
        RequestCodec.encode(request),
        new ProposalCompletion<>() {
          @Override
          public void applied(long index, AppliedResult result, Timing timing) {
            parts.service().execute(() -> reserved(name, block, result, timing));
          }

          @Override
          public void failed(Outcome outcome) {
            parts.service().execute(() -> notReserved(block, outcome));
          }
        });
  }

  private void reserved(Bytes name, IdBlock block, AppliedResult applied, Timing timing) {
    block.reserving = false;
    if (applied.result() instanceof IdsReserved reserved) {
      block.add(reserved);
      serveWaiting(name, block);
      confirm();
      return;
    }
    // The state machine refused the reservation, for example because the name is invalid.
    for (IdRequest next = block.waiting().poll(); next != null; next = block.waiting().poll()) {
      if (next.proposal().begin()) {
        next.proposal().applied(applied.index(), applied, timing);
      }
    }
  }

  private static void notReserved(IdBlock block, Outcome outcome) {
    block.reserving = false;
    // Even if the block is reserved later, these requests got no ids and can be tried again.
    Outcome ofRequests =
        outcome instanceof Outcome.Overloaded ? outcome : new Outcome.NotLeader(null);
    for (IdRequest next = block.waiting().poll(); next != null; next = block.waiting().poll()) {
      fail(next, ofRequests);
    }
  }

  /** Begins a read round that confirms all allocations since the last round. */
  private void confirm() {
    if (unconfirmed.isEmpty()) {
      return;
    }
    List<Allocation> allocations = unconfirmed;
    unconfirmed = new ArrayList<>();
    long beganNanos = parts.clock().nanoTime();
    parts
        .idRules()
        .confirm(
            callback -> reads.read(beganNanos + CONFIRM_NANOS, callback),
            new ReadCallback() {
              @Override
              public void current() {
                confirmed(allocations, beganNanos);
              }

              @Override
              public void refused(RequestRefusal refusal) {
                Outcome outcome =
                    refusal == RequestRefusal.OVERLOADED
                        ? new Outcome.Overloaded()
                        : new Outcome.NotLeader(null);
                allocations.forEach(allocation -> fail(allocation.request(), outcome));
              }
            });
  }

  /**
   * Answers each request whose block is still valid in the confirmed state. Allocates new ids for
   * the others. Called on any thread.
   */
  private void confirmed(List<Allocation> allocations, long beganNanos) {
    KvView view = parts.views().get();
    long roundNanos = Math.max(0, parts.clock().nanoTime() - beganNanos);
    boolean leads = parts.raft().status().isLeader();
    for (Allocation allocation : allocations) {
      IdRequest request = allocation.request();
      long since = allocation.since();
      if (!leads) {
        fail(request, new Outcome.NotLeader(null));
      } else if (!parts.idRules().isBlockValid(view.sequence(request.take().name()), since)) {
        parts.service().execute(() -> allocateAgain(request, since));
      } else if (request.proposal().begin()) {
        long queueNanos = Math.max(0, beganNanos - request.arrivedNanos());
        request
            .proposal()
            .applied(
                view.appliedIndex(),
                new AppliedResult(
                    view.appliedIndex(), view.revision(), false, resultOf(view, allocation)),
                new Timing(queueNanos, Timing.NOT_FORCED, roundNanos, 0));
      }
    }
  }

  /**
   * Returns the ids, or {@code Forbidden} if the client lacks the permission. The request has no
   * log entry, so the state machine has not checked it.
   */
  private static Result resultOf(KvView view, Allocation allocation) {
    Request request = allocation.request().request();
    Need missing =
        view.access().isEnforcedFor(request.principal())
            ? view.authorization(request.principal()).missing(request.command())
            : null;
    return missing == null ? allocation.ids() : new Forbidden(missing);
  }

  private void allocateAgain(IdRequest request, long invalidSince) {
    IdBlock block = blocks.get(request.take().name());
    if (block != null) {
      block.invalidate(invalidSince);
    }
    enqueue(request);
  }

  private static void fail(IdRequest request, Outcome outcome) {
    if (request.proposal().begin()) {
      request.proposal().failed(outcome);
    }
  }

  private void dropOldBlocks() {
    var oldestFirst = blocks.entrySet().iterator();
    while (blocks.size() > BLOCKS_MAX && oldestFirst.hasNext()) {
      Map.Entry<Bytes, IdBlock> entry = oldestFirst.next();
      if (!entry.getValue().reserving && entry.getValue().waiting().isEmpty()) {
        oldestFirst.remove();
      }
    }
  }
}
