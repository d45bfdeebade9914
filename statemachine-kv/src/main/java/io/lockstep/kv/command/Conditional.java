package io.lockstep.kv.command;

/** A command that is applied only if its key meets a condition. */
public interface Conditional {
  KeyCondition condition();
}
