package io.lockstep.kv.command;

/** A command whose permissions depend on the owner of an object. */
public sealed interface OwnerDependent
    permits Command.Renew, Command.RenewWithTtl, Command.DeleteGroup, GrantChange {}
