package io.lockstep.kv.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Each request has one encoding, and no other bytes decode to it. */
class RequestCodecTest {
  private static final int REQUESTS = 10_000;

  @Test
  void decodedRequestEqualsTheOriginal() {
    CommandGenerator generator =
        new CommandGenerator(3, Profile.EVERYTHING.withShards().withTree())
            .withAllGuards()
            .withHandOvers()
            .withTenthLevel()
            .withUndo();
    for (int i = 0; i < REQUESTS; i++) {
      Request request = generator.next();
      assertEquals(request, RequestCodec.decode(RequestCodec.encode(request)));
    }
  }

  @Test
  @InGroup(Group.SIMULATION)
  void requestOfAWrongLengthIsMalformed() {
    CommandGenerator generator =
        new CommandGenerator(4, Profile.EVERYTHING.withShards().withTree())
            .withAllGuards()
            .withHandOvers()
            .withTenthLevel();
    for (int i = 0; i < 600; i++) {
      byte[] whole = RequestCodec.encode(generator.next()).toArray();
      for (int length = 0; length < whole.length; length++) {
        Bytes cut = Bytes.wrap(Arrays.copyOf(whole, length));
        assertThrows(Malformed.class, () -> RequestCodec.decode(cut));
      }
      Bytes longer = Bytes.wrap(Arrays.copyOf(whole, whole.length + 1));
      assertThrows(Malformed.class, () -> RequestCodec.decode(longer));
    }
  }

  /** Damaged bytes are refused, or they are the encoding of another request. */
  @Test
  void damagedRequestIsRefusedOrCanonical() {
    CommandGenerator generator =
        new CommandGenerator(5, Profile.EVERYTHING.withShards().withTree())
            .withAllGuards()
            .withHandOvers()
            .withTenthLevel();
    SplittableRandom random = new SplittableRandom(5);
    int refused = 0;
    for (int i = 0; i < REQUESTS; i++) {
      byte[] bytes = RequestCodec.encode(generator.next()).toArray();
      bytes[random.nextInt(1, bytes.length)] ^= (byte) (1 << random.nextInt(8));
      Bytes damaged = Bytes.wrap(bytes);
      try {
        assertEquals(damaged, RequestCodec.encode(RequestCodec.decode(damaged)));
      } catch (Malformed e) {
        refused++;
      }
    }
    assertEquals(true, refused > REQUESTS / 100, "some damaged requests are refused");
  }

  @Test
  void randomBytesAreRefusedOrCanonical() {
    SplittableRandom random = new SplittableRandom(6);
    for (int i = 0; i < REQUESTS; i++) {
      byte[] noise = new byte[random.nextInt(1, 80)];
      random.nextBytes(noise);
      noise[0] = 1;
      Bytes bytes = Bytes.wrap(noise);
      try {
        assertEquals(bytes, RequestCodec.encode(RequestCodec.decode(bytes)));
      } catch (Malformed e) {
        assertEquals(Malformed.class, e.getClass());
      }
    }
  }

  /** This ensures that a node of an earlier version accepts and refuses the same commands. */
  @Test
  void commandIsEncodedInTheFirstFormatThatSupportsIt() {
    CommandGenerator generator = new CommandGenerator(8, Profile.EVERYTHING).withAllGuards();
    int format2 = 0;
    int format3 = 0;
    int format6 = 0;
    int format7 = 0;
    int format11 = 0;
    for (int i = 0; i < REQUESTS; i++) {
      byte[] bytes = RequestCodec.encode(generator.next()).toArray();
      byte format = bytes[0];
      format2 += format == 2 ? 1 : 0;
      format3 += format == 3 ? 1 : 0;
      format6 += format == 6 ? 1 : 0;
      format7 += format == 7 ? 1 : 0;
      format11 += format == 11 ? 1 : 0;
      for (byte other = 1; other <= 3; other++) {
        bytes[0] = other;
        if (other != format) {
          assertThrows(Malformed.class, () -> RequestCodec.decode(Bytes.wrap(bytes)));
        }
      }
    }
    assertEquals(true, format2 > REQUESTS / 20, "requests in format 2: " + format2);
    assertEquals(true, format3 > REQUESTS / 50, "requests in format 3: " + format3);
    assertEquals(true, format6 > REQUESTS / 200, "requests in format 6: " + format6);
    assertEquals(true, format11 > REQUESTS / 20, "requests in format 11: " + format11);
    assertEquals(true, format7 > REQUESTS / 200, "requests in format 7: " + format7);
  }

  @Test
  void requestWithAWallClockTimeIsDecoded() {
    CommandGenerator generator = new CommandGenerator(9, Profile.EVERYTHING).withAllGuards();
    for (int i = 0; i < 100; i++) {
      Request timed = generator.next().proposedAt(1 + i * 1_000_000_000L);
      byte[] bytes = RequestCodec.encode(timed).toArray();
      assertEquals(timed, RequestCodec.decode(Bytes.wrap(bytes)));
      bytes[1] = 0;
      assertThrows(Malformed.class, () -> RequestCodec.decode(Bytes.wrap(bytes)));
    }
  }

  @Test
  void tooLargeTransactionIsMalformed() {
    List<Operation> operations = Collections.nCopies(257, new Operation.Add(Bytes.utf8("k"), 1));
    assertMalformed(new Command.Txn(new Transaction(List.of(), operations, null), List.of()));
    Compare compare = new Compare.LeaseAlive(new LeaseId(1, 1), true);
    assertMalformed(
        new Command.Txn(
            new Transaction(Collections.nCopies(257, compare), List.of(), null), List.of()));
    Transaction deep = new Transaction(List.of(), List.of(), null);
    for (int i = 0; i < 8; i++) {
      deep = new Transaction(List.of(), List.of(new Operation.Nested(deep)), null);
    }
    assertMalformed(new Command.Txn(deep, List.of()));
    Transaction wide = new Transaction(List.of(), operations.subList(0, 255), List.of());
    List<Operation> nestedOperations = Collections.nCopies(5, new Operation.Nested(wide));
    assertMalformed(new Command.Txn(new Transaction(List.of(), nestedOperations, null), List.of()));
  }

  @Test
  void requestBeyondALimitIsMalformed() {
    assertMalformed(new Renew(Collections.nCopies(10_001, new Renewal.OfLease(new LeaseId(1, 1)))));
    List<LockGuard> guards =
        new ArrayList<>(Collections.nCopies(33, new LockGuard(Bytes.utf8("l"), 1)));
    assertMalformed(put("text/plain", guards));
    assertMalformed(put("x".repeat(257), List.of()));
    assertMalformed(new Command.LeaseGrant(1L << 41, 1));
    RequestKey longKey = new RequestKey("s", Bytes.wrap(new byte[129]), Bytes.EMPTY);
    assertMalformed(new Request("p", longKey, new Command.Compact(1)));
    RequestKey noKey = new RequestKey("s", Bytes.EMPTY, Bytes.EMPTY);
    assertMalformed(new Request("p", noKey, new Command.Compact(1)));
    assertMalformed(new Request("p".repeat(257), null, new Command.Compact(1)));
  }

  private static Put put(String contentType, List<LockGuard> guards) {
    return new Put(
        Bytes.utf8("k"),
        Bytes.EMPTY,
        contentType,
        new LeaseBinding.Detach(),
        new KeyCondition.Always(),
        guards,
        false);
  }

  private static void assertMalformed(Command command) {
    assertMalformed(new Request("p", null, command));
  }

  private static void assertMalformed(Request request) {
    Bytes encoded = RequestCodec.encode(request);
    assertThrows(Malformed.class, () -> RequestCodec.decode(encoded));
  }

  @Test
  void contradictoryLimitsAreMalformed() {
    Limits defaults = Limits.DEFAULT;
    assertMalformed(
        new Command.SetLimits(
            new Limits(
                /* valueBytesMax= */ 1,
                /* historyRevisionsMin= */ 1,
                /* historyMillisMax= */ 1,
                /* quotaBytes= */ 1,
                /* leaseTtlMillisMin= */ 5_000,
                /* leaseTtlMillisMax= */ 4_000,
                /* keysOnLeaseMax= */ 1,
                /* keysOfRangeDeleteMax= */ 1,
                /* waitersOnLockMax= */ 1,
                /* idleLocksMax= */ 1,
                /* idleLockMillis= */ 1,
                /* serverSilenceMillis= */ 1,
                /* storedAnswersMax= */ 1,
                defaults.storedAnswerMillisMax(),
                /* storedAnswerMillisMin= */ 1,
                /* storedAnswerBytesMax= */ 1,
                /* endedLeasesMax= */ 1)));
  }

  @Test
  void parsedIdEqualsTheOriginal() {
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < 1_000; i++) {
      LeaseId lease = new LeaseId(random.nextLong(1, 1L << 53), random.nextLong());
      assertEquals(lease, LeaseId.parse(lease.toString()));
      TicketId ticket = new TicketId(lease.index(), lease.nonce());
      assertEquals(ticket, TicketId.parse(ticket.toString()));
    }
  }

  @Test
  void otherTextIsNotAnId() {
    String valid = new LeaseId(77, 5).toString();
    List<String> invalid =
        List.of(
            "",
            "1",
            valid.substring(0, 16),
            valid.toUpperCase(java.util.Locale.ROOT).replace('4', 'A'),
            valid.substring(0, 16) + "0" + valid.substring(16),
            valid + "0123456789abcdef",
            "t-" + valid,
            valid.replace('4', 'g'));
    for (String text : invalid) {
      assertNull(LeaseId.parse(text), text);
    }
    assertNull(TicketId.parse(valid));
    assertNull(TicketId.parse("t-"));
  }
}
