package io.lockstep.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/** Reads the login configuration of ZooKeeper's servers and clients. */
public final class JaasFile {
  private static final Pattern LINE = Pattern.compile("Line (\\d+)");

  private JaasFile() {}

  /** Throws unless the file has this section. No message quotes the file, which has passwords. */
  public static Configuration read(Path file, String section) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException("cannot read " + file + ": check its name and its permissions");
    }
    Configuration sections;
    try {
      sections = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    } catch (NoSuchAlgorithmException malformed) {
      Matcher line = LINE.matcher(String.valueOf(malformed.getCause()));
      throw new IOException(
          file
              + " is not a JAAS file in UTF-8 without a byte-order mark: check its quotes and"
              + " semicolons"
              + (line.find() ? " near line " + line.group(1) : ""));
    }
    if (sections.getAppConfigurationEntry(section) == null) {
      boolean hasMark = sections.getAppConfigurationEntry('\uFEFF' + section) != null;
      throw new IOException(
          file
              + (hasMark
                  ? " begins with a byte-order mark: remove it"
                  : " has no section " + section + ": add it, with this spelling"));
    }
    return sections;
  }

  /** The options of all login modules in a section that {@link #read} has found. */
  public static Map<String, String> options(Configuration sections, String section) {
    Map<String, String> options = new HashMap<>();
    for (AppConfigurationEntry module : sections.getAppConfigurationEntry(section)) {
      module.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
    }
    return options;
  }
}
