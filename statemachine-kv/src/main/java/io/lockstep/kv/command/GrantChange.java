package io.lockstep.kv.command;

/**
 * A command with which a holder ends or changes its grant. From {@link Level#ELEVENTH} on, only the
 * user who owns the lease of the grant, or an administrator, may send it.
 */
public sealed interface GrantChange extends OwnerDependent
    permits Command.LockRelease,
        Command.ReleaseAfter,
        Command.CancelWait,
        Command.Proclaim,
        Command.Transfer,
        Command.FinishOnce,
        Command.ReleaseShards,
        Command.GiveBackShards {}
