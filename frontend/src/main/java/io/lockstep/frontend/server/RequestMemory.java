package io.lockstep.frontend.server;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.raft.bytes.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that the large requests of a node use, from the first byte of the body until the
 * response. A request may wait in many places, and it keeps its parsed form in all of them.
 *
 * <p>Small requests do not count, so they pass under any load; the limits on connections and
 * streams bound them. Watches and waits have a budget of their own, because they stay open for
 * long. Thread-safe, if each exchange is used only on its loop.
 */
public final class RequestMemory {
  static final int SMALL_BYTES = 8 << 10;

  /** Larger requests leave a quarter of the budget to the others. */
  private static final int MEDIUM_BYTES = 256 << 10;

  /** The objects that one item of a JSON array or object becomes, with its part of the result. */
  private static final int ITEM_BYTES = 192;

  private record Reservation(AtomicLong budget, long bytes) {}

  private final long bytesMax;
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong treeWatchBytes = new AtomicLong();
  private final Map<Exchange, Reservation> reservations = new ConcurrentHashMap<>();

  /** Creates two budgets of {@code bytesMax}: one for requests, one for watches and waits. */
  public RequestMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Estimates the heap that a request with this value needs: the value, and its log entry. */
  static long ofValue(Bytes value) {
    return 2L * value.length();
  }

  /** Estimates the heap that a request with this JSON body needs, without parsing it. */
  static long ofJson(Bytes body) {
    long items = 0;
    boolean inString = false;
    for (int i = 0; i < body.length(); i++) {
      int next = body.at(i);
      if (next == '"') {
        inString = !inString;
      } else if (inString) {
        i += next == '\\' ? 1 : 0;
      } else if (next == ',' || next == '{' || next == '[') {
        items++;
      }
    }
    return ofItems(body, items);
  }

  /** Estimates the heap that a request needs whose body is parsed into so many items. */
  public static long ofItems(Bytes body, long items) {
    return ofValue(body) + items * ITEM_BYTES;
  }

  /**
   * Raises the reservation of a request to {@code bytes}, until its response ends. Returns false
   * and releases it if the budget is used up.
   */
  public boolean reserve(Exchange exchange, long bytes) {
    if (bytes <= SMALL_BYTES || exchange.isOver()) {
      return true;
    }
    release(exchange);
    return reserve(exchange, new Reservation(requestBytes, bytes), limitFor(bytes));
  }

  /** As {@link #reserve}, but keeps the present reservation if the budget is used up. */
  boolean raise(Exchange exchange, long bytes) {
    Reservation held = reservations.get(exchange);
    long heldBytes = held == null ? 0 : held.bytes();
    if (bytes <= Math.max(SMALL_BYTES, heldBytes) || exchange.isOver()) {
      return true;
    }
    long others = requestBytes.getAndAdd(bytes - heldBytes) - heldBytes;
    if (!fits(others, bytes, limitFor(bytes))) {
      requestBytes.addAndGet(heldBytes - bytes);
      return false;
    }
    reservations.put(exchange, new Reservation(requestBytes, bytes));
    return true;
  }

  /** A request that is alone always fits, so that a retry can succeed. */
  private static boolean fits(long others, long bytes, long limit) {
    return others <= 0 || others + bytes <= limit;
  }

  private boolean reserve(Exchange exchange, Reservation wanted, long limit) {
    long others = wanted.budget().getAndAdd(wanted.bytes());
    if (!fits(others, wanted.bytes(), limit)) {
      wanted.budget().addAndGet(-wanted.bytes());
      return false;
    }
    reservations.put(exchange, wanted);
    return true;
  }

  /** Charges a request that opens watches to their budget. Throws if that is used up. */
  public void moveToWatches(Exchange exchange) {
    if (!moveToWaiting(exchange)) {
      throw new ProblemException(
          overloaded(
              "this node has no memory for more watches: use another node, or fewer watches"));
    }
  }

  /**
   * Changes the memory that the open watches of one stream are charged with. Returns false, and
   * changes nothing, if their budget has no room for an increase.
   */
  public boolean resizeWatches(long fromBytes, long toBytes) {
    long change = Math.max(SMALL_BYTES, toBytes) - Math.max(SMALL_BYTES, fromBytes);
    if (waitingBytes.addAndGet(change) > bytesMax && change > 0) {
      waitingBytes.addAndGet(-change);
      return false;
    }
    return true;
  }

  /**
   * Changes the memory that the open requests of a ZooKeeper connection are charged with. Returns
   * false, and changes nothing, if the budget of requests has no room for an increase.
   */
  public boolean resizeRequests(long fromBytes, long toBytes) {
    long change = Math.max(SMALL_BYTES, toBytes) - Math.max(SMALL_BYTES, fromBytes);
    if (change == 0) {
      return true;
    }
    long before = requestBytes.getAndAdd(change);
    if (change > 0 && before > 0 && before + change > limitFor(toBytes)) {
      requestBytes.addAndGet(-change);
      return false;
    }
    return true;
  }

  /**
   * Changes the memory of ZooKeeper's watches, unless an increase exceeds their budget. It is twice
   * as large as the others, because a client can watch each node of a large tree.
   */
  public boolean resizeTreeWatches(long change) {
    if (treeWatchBytes.addAndGet(change) > 2 * bytesMax && change > 0) {
      treeWatchBytes.addAndGet(-change);
      return false;
    }
    return true;
  }

  private long limitFor(long bytes) {
    return bytes <= MEDIUM_BYTES ? bytesMax : bytesMax - bytesMax / 4;
  }

  private boolean moveToWaiting(Exchange exchange) {
    Reservation held = reservations.get(exchange);
    release(exchange);
    return held == null || reserve(exchange, new Reservation(waitingBytes, held.bytes()), bytesMax);
  }

  /**
   * Releases the reservation of a request whose response has begun, unless it holds watches or
   * calls. Moves that of a waiting request to the other budget, and ends the wait if that is used
   * up. Returns whether the request still counts towards the budget of requests.
   */
  boolean sweep(Exchange exchange) {
    Reservation held = reservations.get(exchange);
    if (held == null || !held.budget().equals(requestBytes)) {
      return false;
    }
    if (exchange.isOver() || exchange.channel().isHeadWritten() && !exchange.isBatch()) {
      release(exchange);
      return false;
    }
    if (!exchange.isWaiting()) {
      return true;
    }
    if (!moveToWaiting(exchange)) {
      // The wait may have succeeded at the same moment, and 503 would mean "not tried".
      Problem problem =
          Problem.of(
                  ProblemCode.OUTCOME_UNKNOWN,
                  "this node has no memory for more large requests that wait, and has ended this"
                      + " wait: check the state, and use another node")
              .withOutcome(RequestOutcome.UNKNOWN);
      exchange.cancel(() -> exchange.problem(problem));
    }
    return false;
  }

  /** Releases the reservation of a request, if it has one. */
  public void release(Exchange exchange) {
    Reservation held = reservations.remove(exchange);
    if (held != null) {
      held.budget().addAndGet(-held.bytes());
    }
  }

  /** The error for a request that {@link #reserve} has refused. */
  public static Problem exhausted() {
    return overloaded("this node is working on too many large requests: retry later");
  }

  private static Problem overloaded(String detail) {
    return Problem.of(ProblemCode.OVERLOADED, detail).retryAfter(Problems.jittered());
  }
}
