package io.lockstep.cli.common;

import java.util.Map;

/** The launcher may set LC_ALL for the JVM. It then passes the caller's value as a property. */
public final class CallerLocale {
  private CallerLocale() {}

  /** Puts the caller's LC_ALL back into the environment of a command. */
  public static void restore(Map<String, String> variables) {
    String locale = System.getProperty("lockstep.callerLocale");
    if (locale != null) {
      variables.compute("LC_ALL", (name, launchers) -> locale.isEmpty() ? null : locale);
    }
  }
}
