package io.lockstep.cli;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies the caller's JVM options for TLS and proxies to a JVM that runs a command under a grant.
 * The launcher keeps the JVM's variables from that JVM, because they may have collectors and agents
 * for the command. It passes their text in a variable, because any user can read the arguments of a
 * process, and the text may have passwords.
 */
final class NetworkProperties {
  private static final String VARIABLE = "LOCKSTEP_CALLER_JAVA_OPTIONS";

  /** Only a JVM that has options to read compiles these. */
  private static final class Syntax {
    static final Pattern OPTION = Pattern.compile("(?:[^\\s'\"]++|'[^']*+'|\"[^\"]*+\")++");
    static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");
    static final Pattern PROPERTY =
        Pattern.compile(
            "-D((?:javax?\\.net\\.|java\\.security\\.properties|jdk\\.(?:tls|net|security)\\."
                + "|(?:com\\.)?sun\\.(?:net|security)\\.|https?\\.|socks)[^=]*)=?(.*)",
            Pattern.DOTALL);
  }

  private NetworkProperties() {}

  /** Sets the properties that this JVM does not have yet. */
  static void apply() {
    String options = System.getenv(VARIABLE);
    if (options != null && !options.isBlank()) {
      parse(options).forEach(System.getProperties()::putIfAbsent);
    }
  }

  /** Splits the options as the JVM does. A later option replaces an earlier one. */
  static Map<String, String> parse(String options) {
    Map<String, String> properties = new HashMap<>();
    for (Matcher option = Syntax.OPTION.matcher(options); option.find(); ) {
      Matcher property =
          Syntax.PROPERTY.matcher(Syntax.QUOTED.matcher(option.group()).replaceAll("$1$2"));
      if (property.matches()) {
        properties.put(property.group(1), property.group(2));
      }
    }
    return properties;
  }
}
