package io.lockstep.kv.command;

/**
 * Gives rights on a node to an identity.
 *
 * @param rights a sum of the constants below
 */
public record AclEntry(int rights, Identity identity) {
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int CREATE = 4;
  public static final int DELETE = 8;
  public static final int ADMIN = 16;
  public static final int ALL = 31;
}
