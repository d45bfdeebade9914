package io.lockstep.frontend.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PasswordCheckTest {
  private static final Bytes HASH = Bytes.utf8("hash of right");
  private static final Bytes NEW_HASH = Bytes.utf8("hash of fresh");

  private final AtomicInteger computed = new AtomicInteger();
  private final PasswordCheck check =
      new PasswordCheck((hash, password) -> {
        computed.incrementAndGet();
        return hash.equals(Bytes.utf8("hash of " + password));
      });

  @Test
  void rightPasswordIsHashedOnce() {
    assertTrue(check.matches(HASH, "right"));
    assertTrue(check.matches(HASH, "right"));
    assertEquals(1, computed.get());
  }

  @Test
  void wrongPasswordIsHashedEachTime() {
    assertTrue(check.matches(HASH, "right"));
    assertFalse(check.matches(HASH, "wrong"));
    assertFalse(check.matches(HASH, "wrong"));
    assertEquals(3, computed.get());
  }

  @Test
  void formerPasswordIsRefusedAfterChange() {
    assertTrue(check.matches(HASH, "right"));
    assertFalse(check.matches(NEW_HASH, "right"));
    assertTrue(check.matches(NEW_HASH, "fresh"));
  }

  @Test
  void passwordsAreForgottenWhenThereAreTooMany() {
    assertTrue(check.matches(HASH, "right"));
    for (int i = 0; i < 1_000; i++) {
      assertTrue(check.matches(Bytes.utf8("hash of " + i), "" + i));
    }
    assertEquals(1_001, computed.get());
    assertTrue(check.matches(HASH, "right"));
    assertEquals(1_002, computed.get());
  }
}
