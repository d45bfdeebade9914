import { uptime } from "node:os";

/** Returns the milliseconds since an arbitrary origin. */
export type Clock = () => number;

const JUMP_MIN_MS = 30;

/** Also counts while the machine is suspended. The monotonic clock stops then, and a lease does not. */
export function systemClock(): Clock {
  const boot = process.platform === "linux" ? () => uptime() * 1000 : undefined;
  return withSuspensions(() => performance.now(), Date.now, boot);
}

/**
 * A jump of the wall clock may be a suspension. The costly `boot` clock then measures it. Without
 * that clock, each forward jump counts.
 */
export function withSuspensions(monotonic: Clock, wall: Clock, boot?: Clock): Clock {
  const bootLead = (boot?.() ?? 0) - monotonic();
  let wallLead = wall() - monotonic();
  let suspended = 0;
  return () => {
    // Two readings enclose the wall clock's, so a pause of this thread is no jump.
    const [before, now, after] = [monotonic(), wall(), monotonic()];
    const jump = now - after - wallLead;
    if (jump > JUMP_MIN_MS || wallLead - (now - before) > JUMP_MIN_MS) {
      wallLead += jump;
      suspended = Math.max(suspended, boot ? boot() - monotonic() - bootLead : suspended + jump);
    }
    return after + suspended;
  };
}
