package io.lockstep.system.upgrade;

/**
 * Compares the rules of one level with those of a released program. That is the last release, which
 * knows every earlier level. {@link OlderLevelsTest} repeats the tests with the level's own
 * release.
 */
abstract class LevelComparison {
  Release program() {
    return Release.LAST;
  }
}
