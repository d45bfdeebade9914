package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** Whether the state machine refuses a command that takes too much work. */
public sealed interface Budget {
  Budget REFUSED = new Refused();

  /** For a command that ends one object: a client cannot split it, and an expiry costs the same. */
  Budget EXEMPT = new Exempt();

  record Refused() implements Budget {}

  record Exempt() implements Budget {}

  /** The refusal counts the keys under the prefix, so that the client can split its request. */
  record OfPrefix(Bytes prefix) implements Budget {}

  /** The command is exempt unless it ends several grants. The token 0 names all grants. */
  record OfGrants(LockName name, long token) implements Budget {}
}
