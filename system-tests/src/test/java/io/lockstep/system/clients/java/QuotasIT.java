package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Quotas;
import io.lockstep.junit.LockstepExtension;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
class QuotasIT {
  /** The budget for history refills between two reports. */
  private static Quotas.Usage withoutHistory(Quotas.Usage usage) {
    Map<Quotas.Limit, Long> used = new TreeMap<>(usage.used());
    assertNotNull(used.remove(Quotas.Limit.HISTORY_BYTES));
    return new Quotas.Usage(usage.name(), used, usage.quota());
  }

  @Test
  void quotaOfAPrefixRefusesAPutUntilItIsRemoved(Lockstep ls) {
    Map<Quotas.Limit, Long> oneKey = Map.of(Quotas.Limit.KEYS, 1L);
    ls.quotas().setForPrefix("quota/team/", oneKey);
    ls.kv().put("quota/team/a", "1");

    LockstepException refusal =
        assertThrows(LockstepException.class, () -> ls.kv().put("quota/team/b", "1"));
    assertEquals("prefix-quota-exceeded", refusal.code());
    assertEquals(Outcome.NOT_APPLIED, refusal.outcome());
    Quotas.Usage usage = ls.quotas().usage("quota/").prefixes().getFirst();
    assertEquals(oneKey, usage.quota());
    assertEquals(1, usage.used().get(Quotas.Limit.KEYS));
    assertEquals(
        List.of(withoutHistory(usage)),
        ls.quotas().list().prefixes().stream().map(QuotasIT::withoutHistory).toList());

    ls.quotas().removeForPrefix("quota/team/");
    ls.quotas().removeForUser("nobody");
    ls.kv().put("quota/team/b", "1");
    assertEquals(
        "name-not-found",
        assertThrows(
                LockstepException.class,
                () -> ls.quotas().setForUser("nobody", Map.of(Quotas.Limit.LOCKS, 1L)))
            .code());
  }
}
