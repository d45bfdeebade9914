package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkPropertiesTest {
  @Test
  void onlyOptionsForTlsAndProxiesAreTakenAndTheLastOneWins() {
    String options =
        """
        -XX:+UseG1GC -javaagent:a.jar -Dfile.encoding=KOI8-R -Djava.security.manager
        -Djavax.net.ssl.trustStore=first '-Djavax.net.ssl.trustStore=/a b/"c"'
        -Djavax.net.ssl.trustStorePassword="x=$1 y" -DsocksProxyHost=s -Dhttps.proxyPort=1
        """;

    assertEquals(
        Map.of(
            "javax.net.ssl.trustStore", "/a b/\"c\"",
            "javax.net.ssl.trustStorePassword", "x=$1 y",
            "socksProxyHost", "s",
            "https.proxyPort", "1"),
        NetworkProperties.parse(options));
  }
}
