import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class ClassPathTest {
  @Test
  void kitBringsNeitherTheLibrariesOfTheServerNorSpring() {
    String[] names = {"io/lockstep/ops", "io/netty", "logback.xml", "org/springframework"};
    for (String name : names) {
      assertNull(getClass().getClassLoader().getResource(name), name);
    }
  }
}
