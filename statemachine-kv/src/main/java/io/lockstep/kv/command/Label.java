package io.lockstep.kv.command;

/** A name and a value that a client attaches to a lease, to find it in the list of leases. */
public record Label(String name, String value) {
  /** The maximum number of labels per lease. Part of the format. */
  public static final int COUNT_MAX = 16;

  /** The maximum UTF-8 length of a name, which must not be empty. Part of the format. */
  public static final int NAME_BYTES_MAX = 64;

  /** The maximum UTF-8 length of a value. Part of the format. */
  public static final int VALUE_BYTES_MAX = 256;
}
