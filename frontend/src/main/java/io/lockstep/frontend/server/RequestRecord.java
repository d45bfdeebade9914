package io.lockstep.frontend.server;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.request.TraceParent;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.MembershipChange;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts about one request, and reports them to the metrics, the log and the audit log.
 * Owned by the loop of the exchange.
 */
public final class RequestRecord {
  private static final int SERVER_ERROR = 500;

  private final Exchange exchange;
  private final NodeInfo node;
  private final long startedNanos;
  private final @Nullable String traceId;
  private final String id;

  /** When the last byte of the request arrived. */
  private long arrivedNanos;

  /** The wait that the client requested. It does not count when slow writes are logged. */
  private long waitNanos;

  private String route = "other";
  private @Nullable String operation;
  private long revision;
  private @Nullable RequestOutcome reported;
  private @Nullable Executed latest;
  private @Nullable Executed earlier;
  private @Nullable MembershipChange membershipChange;

  /** {@code batch} is the record of the batch that carries the request; null if there is none. */
  RequestRecord(Exchange exchange, ServerContext parts, @Nullable RequestRecord batch) {
    this.exchange = exchange;
    this.node = parts.nodeInfo();
    this.startedNanos = batch == null ? node.nanoTime() : batch.startedNanos;
    this.arrivedNanos = batch == null ? startedNanos : batch.arrivedNanos;
    this.traceId =
        exchange.header(HeaderNames.TRACE_PARENT) == null
            ? null
            : TraceParent.traceId(exchange.headers(HeaderNames.TRACE_PARENT));
    this.id = RequestIds.of(exchange.header(HeaderNames.REQUEST_ID), traceId, parts);
  }

  String id() {
    return id;
  }

  /** The time from the arrival of the request until {@code nanos}, rounded down; at least 0. */
  public long millisUntil(long nanos) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - startedNanos));
  }

  long startedNanos() {
    return startedNanos;
  }

  /** Sets the route name for metrics and the log. It must come from a small fixed set. */
  public void route(String name) {
    route = name;
  }

  /** Adds a query parameter to the route's label, because it changes the cost of the operation. */
  public void variant(String parameter) {
    route = route + "?" + parameter;
  }

  /** Names the operation, if the route serves several. The metrics name only the route. */
  public void operation(String name) {
    operation = name;
  }

  String operation() {
    return operation == null ? route : operation;
  }

  /**
   * The route, user and id for the report of a stall. Callable from any thread: the fields refer to
   * immutable objects, so at worst it sees an earlier value.
   */
  String describe() {
    Caller caller = exchange.identity().identifiedCaller();
    String user = caller == null ? "" : " user=" + caller.principal().user();
    return "route=\"" + operation() + '"' + user + " request_id=" + id;
  }

  /** Records that the whole body has arrived. The time of a slow write counts from here. */
  void bodyRead() {
    arrivedNanos = node.nanoTime();
  }

  void waitsFor(long nanos) {
    waitNanos = nanos;
  }

  /** Records the result of the request's command. */
  public void applied(AppliedResult result) {
    earlier = latest;
    latest =
        new Executed(
            result.result() instanceof Result.TxnDone ? exchange.access().lastCommand() : null,
            result);
    exchange.quota().applied(result);
    if (result.result() instanceof Result.Renewed) {
      exchange.renewed();
    }
  }

  /** The result of the request's last command; null if there is none. */
  @Nullable AppliedResult applied() {
    return latest == null ? null : latest.applied();
  }

  /** The result of {@code txn}; null unless that command has the request's last result. */
  Result.@Nullable TxnDone resultOf(Command txn) {
    return latest != null
            && txn.equals(latest.txn())
            && latest.applied().result() instanceof Result.TxnDone done
        ? done
        : null;
  }

  /** Drops the last result, because the audit log does not list its command. */
  void forgetResult() {
    latest = earlier;
    earlier = null;
  }

  /** Records the change of the members that the client requests. */
  public void membershipChange(MembershipChange change) {
    membershipChange = change;
  }

  @Nullable MembershipChange membershipChange() {
    return membershipChange;
  }

  /** Records the revision of the response. */
  void revision(long ofResponse) {
    revision = ofResponse;
  }

  long revision() {
    return revision;
  }

  /** Records the outcome that an error response reports. */
  void reported(RequestOutcome outcome) {
    reported = outcome;
  }

  /** Logs an unexpected exception from a step of the request. */
  void bug(RuntimeException cause) {
    log().bug(label(), cause, node.nanoTime());
  }

  /** Logs an error if it is the server's fault. */
  void failed(Problem problem) {
    if (problem.status() >= SERVER_ERROR) {
      long now = node.nanoTime();
      log().failed(label(), problem, now - startedNanos, now);
    }
  }

  /** Writes an {@code audit:} line to the log of the node. */
  public void audit(String effect) {
    String by =
        exchange.client() instanceof ClientIdentity.Known known
            ? " by=\"" + known.owner() + '"'
            : "";
    log().audit(label(), effect + by);
  }

  /** Reports the request, because its response is complete. */
  void answered(int status, long nowNanos) {
    exchange.serverContext().listener().answered(route, status, nowNanos - startedNanos);
    logIfSlow(status, nowNanos);
    writeAuditLine(status);
  }

  /** Reports the request, because its client has disconnected. */
  void disconnected() {
    writeAuditLine(0);
  }

  private void writeAuditLine(int status) {
    AuditLog log = exchange.serverContext().audit();
    if (log != null) {
      exchange.auditRecord().write(log, status, reported);
    }
  }

  /** Logs a write that took too long. Skips reads, because large reads and streams take long. */
  private void logIfSlow(int status, long nowNanos) {
    long nanos = nowNanos - arrivedNanos - waitNanos;
    long limit = TimeUnit.MILLISECONDS.toNanos(exchange.loop().options().times().slowWriteMillis());
    if (nanos > limit && status < SERVER_ERROR && !exchange.isRead()) {
      String timing = exchange.channel().responseHeader(HeaderNames.SERVER_TIMING);
      log().slow(label(), status, timing, nowNanos - startedNanos, nowNanos);
    }
  }

  private RequestLog log() {
    return exchange.loop().log();
  }

  private RequestLog.Label label() {
    return new RequestLog.Label(route, id, traceId);
  }

  /** A result, with its command if that is a transaction. */
  private record Executed(@Nullable Command txn, AppliedResult applied) {}
}
