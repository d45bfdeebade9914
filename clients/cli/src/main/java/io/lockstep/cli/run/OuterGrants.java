package io.lockstep.cli.run;

import io.lockstep.client.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The grants of the enclosing commands. Each lasts until all its processes have ended, and so until
 * this one has.
 */
record OuterGrants(List<String> names) {
  private static final String VARIABLE = "LOCKSTEP_HOLDING";
  private static final int NAMES_MAX = 16;

  /** The method {@code whileHolding} of a builder. */
  interface Naming<B> {
    B apply(B builder, String lease, long token);
  }

  static OuterGrants of(Map<String, String> environment) {
    if (environment.getOrDefault("LOCKSTEP_RUN", "").isEmpty()) {
      return new OuterGrants(List.of()); // A daemon has left its command by dropping this variable.
    }
    return new OuterGrants(
        Stream.of(environment.getOrDefault(VARIABLE, "").split(",", -1))
            .filter(name -> name.matches("[0-9a-f]{17,31}:[1-9][0-9]{0,15}"))
            .toList());
  }

  <B> B addTo(B builder, Naming<B> naming) {
    B named = builder;
    for (String name : names) {
      String[] parts = name.split(":", 2);
      named = naming.apply(named, parts[0], Long.parseLong(parts[1]));
    }
    return named;
  }

  /** The assignment for the environment of the command that runs under {@code grant}. */
  String variableInside(Grant grant) {
    List<String> all =
        new ArrayList<>(names.subList(Math.max(0, names.size() + 1 - NAMES_MAX), names.size()));
    all.add(grant.leaseId() + ":" + grant.token());
    return VARIABLE + "=" + String.join(",", all);
  }
}
