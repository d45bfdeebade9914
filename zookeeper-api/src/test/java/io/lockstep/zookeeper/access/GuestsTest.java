package io.lockstep.zookeeper.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuestsTest {
  private final Guests guests = new Guests();

  private long fill(String address) {
    return IntStream.range(0, Guests.PER_ADDRESS_MAX + 1)
        .filter(_ -> guests.enter(address))
        .count();
  }

  @Test
  void fullAddressLeavesRoomForOthersAndGetsAFreedPlace() {
    assertEquals(Guests.PER_ADDRESS_MAX, fill("a"));
    assertTrue(guests.enter("b"));
    guests.leave("a");
    assertEquals(1, fill("a"));
  }

  @Test
  void secondHalfOfThePlacesNeedsManyAddresses() {
    int addresses = 0;
    long total = 0;
    while (total < Guests.TOTAL_MAX) {
      total += fill("address " + addresses++);
    }
    assertEquals(25 + 2_500, addresses);
    assertFalse(guests.enter("another"));
  }
}
