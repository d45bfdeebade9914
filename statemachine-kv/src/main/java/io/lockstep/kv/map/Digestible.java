package io.lockstep.kv.map;

/** A value that enters the state hash as text. */
public interface Digestible {
  /** The text to hash. Never change it: members of different versions compare their hashes. */
  String digestText();
}
