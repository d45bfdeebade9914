package io.lockstep.system.upgrade;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import org.junit.jupiter.api.Nested;

/** Compares each level with the release that introduced it. */
@InGroup(Group.OLDER_RELEASES)
class OlderLevelsTest {
  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class First extends FirstLevelTest {
    @Override
    Release program() {
      return Release.FIRST;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Second extends SecondLevelTest {
    @Override
    Release program() {
      return Release.SECOND;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Third extends ThirdLevelTest {
    @Override
    Release program() {
      return Release.THIRD;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Fourth extends FourthLevelTest {
    @Override
    Release program() {
      return Release.FOURTH;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Fifth extends FifthLevelTest {
    @Override
    Release program() {
      return Release.FIFTH;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Sixth extends SixthLevelTest {
    @Override
    Release program() {
      return Release.SIXTH;
    }
  }

  @Nested
  @InGroup(Group.OLDER_RELEASES)
  class Seventh extends SeventhLevelTest {
    @Override
    Release program() {
      return Release.SEVENTH;
    }
  }
}
