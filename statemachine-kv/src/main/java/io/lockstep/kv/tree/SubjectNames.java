package io.lockstep.kv.tree;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Checks the form of a certificate's subject, such as {@code CN=ann,O=shop}. ZooKeeper asks the
 * JDK, but members with different JDKs must agree on the answer.
 */
final class SubjectNames {
  private static final List<String> KEYWORDS =
      List.of(
          ("CN C L S ST O OU T IP STREET DC DNQUALIFIER DNQ SURNAME GIVENNAME INITIALS GENERATION"
                  + " EMAIL EMAILADDRESS UID SERIALNUMBER")
              .split(" ", -1));

  private static final Pattern OID = Pattern.compile("(OID\\.)?[0-2](\\.[0-9]++)++");

  private SubjectNames() {}

  /** Whether each attribute has a known keyword or an OID, an equals sign, and a whole value. */
  static boolean isValid(String name) {
    int start = 0;
    boolean quoted = false;
    boolean escaped = false;
    for (int i = 0; i < name.length(); i++) {
      char character = name.charAt(i);
      if (!escaped && !quoted && ",;+".indexOf(character) >= 0) {
        if (!isAttribute(name.substring(start, i))) {
          return false;
        }
        start = i + 1;
      }
      quoted ^= !escaped && character == '"';
      escaped = !escaped && character == '\\';
    }
    return name.isEmpty() || !quoted && !escaped && isAttribute(name.substring(start));
  }

  private static boolean isAttribute(String text) {
    String keyword = text.substring(0, Math.max(0, text.indexOf('=')));
    String plain = keyword.trim().toUpperCase(Locale.ROOT);
    return KEYWORDS.contains(plain) || OID.matcher(plain).matches();
  }
}
