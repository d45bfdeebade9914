import { AsyncLocalStorage } from "node:async_hooks";
import { isGeneratorObject } from "node:util/types";
import { Acquisition } from "./acquisition.js";
import { checkWork } from "./arguments.js";
import { send } from "./call.js";
import { amend, hasCode, hasEnded, LockstepError, lostError } from "./errors.js";
import { Keeper } from "./keeper.js";
import { describeResult, describeStop } from "./result.js";
import { onAbort, Scope, WatchedStop } from "./signals.js";
import type { Target } from "./target.js";
import type { Transport } from "./transport.js";
import type { DisposableGrant, Grant, GrantOptions, Work } from "./types.js";

interface Held {
  transport: Transport;
  keeper: Keeper;
  guard: string;
  /** The period that the cluster has named for a claim. */
  period: string;
  /** Its function has not settled. */
  isWorking: boolean;
  /** A disposal has ended the function, without knowing whether its block has thrown. */
  isDisposed?: boolean;
}

const held = new WeakMap<Grant, Held>();
/** The grants under which the present code runs, the innermost last. */
const enclosing = new AsyncLocalStorage<Grant[]>();
const warnedOfObservable = new WeakSet<Transport>();

export function detailsOf(grant: Grant): Held {
  const details = held.get(grant);
  if (!details) throw new TypeError("ifHeld is no grant. Give the one that the function received.");
  return details;
}

/** Returns the grants of a client whose functions enclose the present code, and still run. */
export function enclosingGrants(transport: Transport): Grant[] {
  return (enclosing.getStore() ?? []).filter(
    (grant) => isWorking(grant) && detailsOf(grant).transport === transport,
  );
}

function isWorking(grant: Grant): boolean {
  return detailsOf(grant).isWorking;
}

/** Acquires a grant, runs the work to its end, and releases the grant. */
export function hold<T>(
  transport: Transport,
  target: Target,
  options: GrantOptions,
  work: Work<T>,
): Promise<T> {
  const call = acquireAndRun(transport, target, options, work);
  transport.holds.add(call);
  return call.finally(() => transport.holds.delete(call));
}

/** Turns a call such as `withLock` into a grant. The call's function ends at the disposal. */
export function holdUntilDisposal(
  call: (work: Work<void>) => Promise<void>,
): Promise<DisposableGrant> {
  const acquired = Promise.withResolvers<DisposableGrant>();
  const workEnd = Promise.withResolvers<undefined>();
  const released = call((grant) => {
    const dispose = () => {
      const isFirst = !detailsOf(grant).isDisposed;
      detailsOf(grant).isDisposed = true;
      workEnd.resolve(undefined);
      return isFirst ? released : settled;
    };
    acquired.resolve(Object.assign(grant, { [Symbol.asyncDispose]: dispose }));
    return workEnd.promise;
  });
  const settled = released.catch(acquired.reject);
  return acquired.promise;
}

async function acquireAndRun<T>(
  transport: Transport,
  target: Target,
  options: GrantOptions,
  work: Work<T>,
): Promise<T> {
  checkWork(work);
  const outer = (enclosing.getStore() ?? []).filter(isWorking);
  const own = enclosingGrants(transport);
  const stops = own.map(stopOfNestedCall);
  const scope = new Scope(options.signal, transport.closed, ...stops);
  const checkOuter = () => {
    for (const grant of own) detailsOf(grant).keeper.trouble();
    for (const stop of stops) stop.throwIfAborted();
  };
  try {
    checkOuter();
    const acquisition = new Acquisition(
      transport,
      target,
      { ...options, signal: scope.signal },
      own.filter((grant) => grant.remainingMs > 0),
    );
    const lease = await acquisition.acquire().catch((error: unknown) => {
      checkOuter(); // The outer grant says more than "cancelled".
      throw error;
    });
    const keeper = new Keeper(
      transport,
      target.subject,
      lease,
      target.renewal(lease.id),
      !target.isClaim,
    );
    onAbort(keeper.doubted, () => scope.abort(keeper.doubted.reason));
    keeper.beginWork(options.maxHoldMs);
    const stop = new WatchedStop(scope.signal);
    const grant = newGrant(keeper, stop, own, lease.due);
    const { period = "" } = lease;
    held.set(grant, { transport, keeper, guard: target.guard(lease), period, isWorking: true });

    let [result] = await Promise.allSettled([
      enclosing.run([...outer, grant], () => run(work, grant, checkOuter)),
    ]);
    const hasSeenStop = stop.wasSeen;
    keeper.trouble(); // The work may have blocked the event loop beyond the deadline.
    const isResultUnknown = detailsOf(grant).isDisposed && !scope.signal.aborted;
    const report = isResultUnknown
      ? undefined
      : describeResult(result, scope.signal, keeper.isOverdue);
    if (result.status === "fulfilled" && mayBeUnfinished(target, scope.signal, hasSeenStop))
      result = { status: "rejected", reason: scope.signal.reason as unknown };
    keeper.stop();
    detailsOf(grant).isWorking = false;
    // This stops tasks that the work has not awaited.
    scope.abort(
      new LockstepError("work-ended", `${target.subject} ends, because its work has ended.`),
    );
    const failure = await release(acquisition, grant, report);
    if (result.status === "rejected") {
      const cause: unknown = result.reason;
      // Only the work of a nested call can be finished.
      if (cause instanceof LockstepError && cause.afterWork) cause.afterWork = false;
      throw failure && failure !== cause && hasCode(failure, "grant-lost")
        ? amend(failure, { cause })
        : cause;
    }
    if (failure) throw Object.assign(failure, { afterWork: true });
    return result.value;
  } finally {
    scope.end();
  }
}

/** A call that begins in doubt may be the outer function's clean-up, so only a loss stops it. */
function stopOfNestedCall(outer: Grant): AbortSignal {
  const { doubted, lost } = detailsOf(outer).keeper;
  return doubted.aborted ? lost : doubted;
}

/** Returns whether work that has returned may have done so only because it was told to stop. */
function mayBeUnfinished(target: Target, signal: AbortSignal, hasSeenStop: boolean): boolean {
  if (target.isClaim) return signal.aborted;
  if (!hasSeenStop) return false;
  // The caller knows of its own signal, and the loop of a leader has no end of its own.
  const cause = describeStop(signal.reason);
  return cause === "doubt" || (cause === "closed" && target.kind !== "election");
}

function newGrant(keeper: Keeper, stop: WatchedStop, outer: Grant[], due?: string): Grant {
  return {
    token: keeper.lease.token,
    lease: keeper.lease.id,
    ...(due && { due: new Date(due) }),
    signal: stop.signal,
    lost: keeper.lost,
    get remainingMs() {
      return keeper.remainingMs;
    },
    check() {
      const trouble = keeper.trouble();
      if (trouble) {
        stop.wasSeen = true;
        throw trouble;
      }
      outer.findLast(isWorking)?.check();
    },
  };
}

async function run<T>(work: Work<T>, grant: Grant, checkOuter: () => void): Promise<T> {
  try {
    const { keeper, transport } = detailsOf(grant);
    // Other code may have blocked the event loop since the acquire.
    checkOuter();
    const trouble = keeper.trouble();
    if (trouble) throw trouble;
    const returned = work(grant);
    const result = await returned;
    checkForLazyWork(transport, result, result !== returned);
    return result;
  } catch (error) {
    // Node's own functions wrap the reason of a signal, which hides its code.
    const { name, cause } = Object(error) as Partial<Error>;
    throw name === "AbortError" && cause instanceof LockstepError ? cause : error;
  }
}

/** The value of a promise can be an observable of work that is done, so that gets only a warning. */
function checkForLazyWork(transport: Transport, result: unknown, isPromised: boolean): void {
  if (isGeneratorObject(result))
    throw new TypeError("A generator would run after the release. Give an async function.");
  const value = Object(result) as object;
  const mark = (Symbol as { observable?: symbol }).observable ?? "@@observable";
  // A subject or a store is observable too, but starts no work at a subscription.
  if (!(mark in value || "@@observable" in value) || "next" in value || "getState" in value) return;
  const advice = "Await its end, as in withLock(name, () => lastValueFrom(next.handle())).";
  if (!isPromised) throw new TypeError(`An observable would run after the release. ${advice}`);
  if (warnedOfObservable.has(transport)) return;
  warnedOfObservable.add(transport);
  transport.settings.warn(
    `A function's promise has given an observable. A lazy one would run without the lock. ${advice}`,
  );
}

/** Returns the failure, because only a loss outranks an exception of the work. */
async function release(
  acquisition: Acquisition,
  grant: Grant,
  report: string | undefined,
): Promise<LockstepError | undefined> {
  const { transport, target } = acquisition;
  const ending = target.ending(grant, report);
  try {
    grant.lost.throwIfAborted();
    const grantEnd = detailsOf(grant).keeper.lease.deadline;
    await send(transport, { ...ending, grantEnd });
    if (acquisition.queued) await acquisition.abandon(grant.lease);
    return undefined;
  } catch (thrown) {
    const error = thrown as LockstepError;
    // After a loss, the cluster may still count it as held.
    await acquisition.abandon(grant.lease, ending);
    if (grant.lost.aborted) return error;
    if (!hasEnded(error)) {
      const message = `${target.subject} was not released after its function had run.`;
      return amend(error, { outcome: "unknown" }, `${message} ${error.message}`);
    }
    const releasedByEarlierAttempt = error.outcome === "unknown" && error.code !== "grant-lost";
    return releasedByEarlierAttempt ? undefined : lostError(target.subject, error.message);
  }
}
