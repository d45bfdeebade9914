package io.lockstep.kv.command;

import java.util.List;

/** A named list of permissions. */
public record Role(String name, List<Permission> permissions) {
  /** The role that may do everything. It always exists and cannot be changed. */
  public static final String ROOT = "root";

  /** The maximum number of permissions per role. */
  public static final int PERMISSIONS_MAX = 100;

  public Role {
    permissions = List.copyOf(permissions);
  }
}
