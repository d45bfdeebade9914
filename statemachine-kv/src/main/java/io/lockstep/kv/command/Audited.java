package io.lockstep.kv.command;

/** A command whose audit line describes the change, because its permissions do not. */
public sealed interface Audited
    permits Command.ChangeAccess,
        Command.SetLimits,
        Command.SetQuota,
        Command.SetSequence,
        Command.Compact,
        Command.EtcdCompact,
        Command.Revert,
        Command.Undo,
        Command.RaiseRevision,
        Command.SetLeaderZone,
        Command.ResizeGroup,
        Command.RemoveWorker,
        Command.DrainWorkers,
        Command.RaiseLevel,
        Command.RetireBackups,
        Command.RemoveSession,
        Command.ImportNodes,
        Command.RevertNodes,
        Command.EditNodes {}
