package io.lockstep.zookeeper.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ids of principals. */
class SaslRulesTest {
  @ParameterizedTest
  @CsvSource({
    "a/h@OWN,false,false,a/h@OWN",
    "a/h@OWN,true,false,a@OWN",
    "a/h@OWN,false,true,a/h",
    "a@OWN,true,true,a",
    "a/h@OTHER,true,true,a/h@OTHER"
  })
  void onlyAPrincipalOfTheOwnRealmIsShortened(
      String principal, boolean removesHost, boolean removesRealm, String id) {
    assertEquals(
        id,
        new SaslRules(
                () -> new SaslSecrets(Map.of(), null), false, removesHost, removesRealm, Map.of())
            .idOf(principal, "OWN"));
  }
}
