package io.lockstep.kv.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A snapshot has only the sections that all programs of its level can read. */
class SectionTest {
  @Test
  void releasedLevelsKeepTheirSections() {
    assertEquals(11, Section.at(Level.FIRST).size());
    assertEquals(12, Section.at(Level.SECOND).size());
    assertEquals(18, Section.at(Level.THIRD).size());
    assertEquals(20, Section.at(Level.FOURTH).size());
    assertEquals(22, Section.at(Level.FIFTH).size());
    assertEquals(24, Section.at(Level.SIXTH).size());
    assertEquals(26, Section.at(Level.SEVENTH).size());
    assertEquals(26, Section.at(Level.EIGHTH).size());
    assertEquals(26, Section.at(Level.NINTH).size());
    assertEquals(26, Section.at(Level.TENTH).size());
    assertEquals(Section.ALL, Section.at(Level.NEWEST));
  }

  @Test
  void eachLevelOnlyAppendsSections() {
    for (int level = Level.FIRST; level <= Level.NEWEST; level++) {
      List<Section> sections = Section.at(level);
      for (int i = 0; i < sections.size(); i++) {
        assertEquals(i + 1, sections.get(i).id());
      }
    }
  }
}
