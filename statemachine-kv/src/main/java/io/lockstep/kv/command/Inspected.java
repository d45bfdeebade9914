package io.lockstep.kv.command;

/** A command that the leader inspects before it proposes it. */
public sealed interface Inspected
    permits Command.Renew, Command.TakeIds, Command.LockAcquire, Command.LockRelease, Command.Txn {}
