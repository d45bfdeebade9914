export { Lockstep } from "./client.js";
export { escapeName } from "./encoding.js";
export { LockstepError, type Outcome } from "./errors.js";
export type * from "./types.js";
