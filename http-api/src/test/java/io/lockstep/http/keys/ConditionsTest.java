package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.kv.command.KeyCondition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Reads the conditions of a request from its headers and its query. */
class ConditionsTest {
  private static void assertRejected(ProblemCode code, Executable parsing) {
    ProblemException rejected = assertThrows(ProblemException.class, parsing);
    assertEquals(code, rejected.problem().code(), rejected.getMessage());
  }

  private static KeyCondition condition(String ifMatch, String ifNoneMatch, String query) {
    return Conditions.of(ifMatch, ifNoneMatch, Query.parse(query));
  }

  @Test
  void conditionsComeFromHeadersOrTheQuery() {
    assertEquals(new KeyCondition.Always(), condition(null, null, null));
    assertEquals(new KeyCondition.RevisionIs(41), condition("\"41\"", null, null));
    assertEquals(new KeyCondition.Present(), condition("*", null, null));
    assertEquals(new KeyCondition.Absent(), condition(null, " * ", null));
    assertEquals(new KeyCondition.RevisionIs(7), condition(null, null, "if_revision=7"));
    assertEquals(new KeyCondition.Absent(), condition(null, null, "if_revision=0"));
    assertRejected(ProblemCode.BAD_HEADER, () -> condition("\"41\"", null, "if_revision=41"));
    assertRejected(ProblemCode.BAD_HEADER, () -> condition("\"41\"", null, "if_revision=0"));
  }

  @Test
  void writeUsesTheLatestStrongTagOfAList() {
    String several = "\"7\" ,, \"41\", W/\"50\",\"a,b\"";
    assertEquals(new KeyCondition.RevisionIs(41), condition(several, null, null));
    assertEquals(new KeyCondition.RevisionIs(0), condition("W/\"41\", \"abc\"", null, null));
    String[] malformed = {"", ",", "41", "\"41", "\"4\" \"5\"", "w/\"41\"", "*, \"41\""};
    for (String bad : malformed) {
      assertRejected(ProblemCode.BAD_HEADER, () -> condition(bad, null, null));
    }
  }

  @Test
  void weakTagsMatchOnlyInIfNoneMatch() {
    assertTrue(Conditions.matchesIfNoneMatch("\"1\", W/\"41\"", 41));
    assertTrue(Conditions.matchesIfNoneMatch("*", 41));
    assertFalse(Conditions.matchesIfNoneMatch("\"1\", \"4\"", 41));
    assertFalse(Conditions.matchesIfNoneMatch("\"1,\"41\"", 41));
    assertTrue(Conditions.matchesIfMatch("\"1\", \"41\"", 41));
    assertFalse(Conditions.matchesIfMatch("\"1\", W/\"41\"", 41));
  }
}
