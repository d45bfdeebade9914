/** Whether a failed call has changed the cluster. After `unknown`, read before you write again. */
export type Outcome = "applied" | "not_applied" | "unknown";

interface Details extends ErrorOptions {
  outcome?: Outcome;
  status?: number;
  problem?: Record<string, unknown>;
  temporary?: boolean;
}

/** A call has failed, after all retries that were safe. */
export class LockstepError extends Error {
  override readonly name = "LockstepError";
  /** A code of the HTTP API or of the client. It never changes its meaning. */
  readonly code: string;
  readonly outcome: Outcome;
  /** The status of the response, or 0. */
  readonly status: number;
  /** The body of the response, with fields such as `holder`. */
  readonly problem: Readonly<Record<string, unknown>>;
  /** No node could serve the call in time, and it may succeed later. */
  readonly temporary: boolean;
  /** The function under the grant has succeeded before the failure. A retry would repeat it. */
  afterWork?: boolean;

  constructor(code: string, message: string, details: Details = {}) {
    super(message, details);
    this.code = code;
    this.outcome = details.outcome ?? "not_applied";
    this.status = details.status ?? 0;
    this.problem = details.problem ?? {};
    this.temporary = details.temporary ?? this.status >= 500;
  }
}

const ENDED = /^(grant-(lost|forgotten)|not-holder|(lease|ticket)-(expired|ended|not-found))$/;

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof LockstepError && error.code === code;
}

export function statusOf(error: unknown): number {
  return error instanceof LockstepError ? error.status : 0;
}

/** Whether the cluster no longer has the grant, lease or ticket. */
export function hasEnded(error: unknown): boolean {
  return error instanceof LockstepError && ENDED.test(error.code);
}

export function isTemporary(error: unknown): boolean {
  return error instanceof LockstepError && error.temporary;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function amend(error: LockstepError, changes: Details, message = error.message) {
  const { code, outcome, status, problem, temporary } = error;
  return new LockstepError(code, message, { outcome, status, problem, temporary, ...changes });
}

export function lostError(subject: string, reason: string): LockstepError {
  return new LockstepError("grant-lost", `${subject} is lost: ${reason}`, { outcome: "unknown" });
}

export function closedError(outcome: Outcome): LockstepError {
  return new LockstepError("closed", "The client is closed. Create a new one.", { outcome });
}

/** Unlike `throwIfAborted`, it tells the program the outcome. */
export function throwIfStopped(signal: AbortSignal | undefined, outcome: Outcome): void {
  if (!signal?.aborted) return;
  const cause: unknown = signal.reason;
  if (hasCode(cause, "closed")) throw closedError(outcome);
  const message = `The call was cancelled: ${messageOf(cause)}`;
  throw new LockstepError("cancelled", message, { outcome, cause });
}

/** Returns a handler that turns the error with this code into `undefined`. */
export function ignoring(code: string): (error: unknown) => undefined {
  return (error) => {
    if (!hasCode(error, code)) throw error;
  };
}
