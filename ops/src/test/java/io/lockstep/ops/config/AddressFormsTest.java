package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.PeerAddress;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses and URLs as operators type them. */
class AddressFormsTest {
  private static void assertRefused(String cause, Executable parsing) {
    String message = assertThrows(IllegalArgumentException.class, parsing).getMessage();
    assertTrue(message.contains(cause), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n1.example              | the port is missing
          n1.example:             | the port is missing
          [::1]                   | the port is missing
          8400                    | the host is missing
          :8400                   | the host is missing
          *:8400                  | write 0.0.0.0
          ::1:8400                | an IPv6 host needs brackets
          n1:8400/                | '8400/' is not a port
          n1:http                 | 'http' is not a port
          n1:84000                | 65535, not 84000
          n1: 8400                | it contains a space
          n1:8400,n2:8400         | name one address, not a list
          https://n1.example:8400 | without http:// in front
          """)
  void wrongAddressIsRefusedWithItsCause(String text, String cause) {
    assertRefused(cause, () -> Address.parse(text));
    assertRefused(cause, () -> PeerAddress.parse(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n1.example:8400               | it does not begin with http:// or https://
          tcp://n1:8400                 | it does not begin with http:// or https://
          http://:8400                  | the host is missing
          http:///v1                    | the host is missing
          http://n1:84000               | '84000' is not a port
          http://n1:99999999999         | '99999999999' is not a port
          http://n_1:http               | 'http' is not a port
          http://::1:8400               | An IPv6 host needs brackets
          http://10.0.0.256:8400        | '10.0.0.256' is neither a host name nor an IP address
          http://n1..example            | 'n1..example' is neither a host name
          http://n1 :8400               | it contains a space
          http://n1:8400,http://n2:8400 | name one URL, not a list
          """)
  void wrongUrlIsRefusedWithItsCause(String text, String cause) {
    assertRefused(cause, () -> HttpUrl.parse(text));
  }

  @ParameterizedTest
  @CsvSource({
    "http://shop_lockstep_1:8400, shop_lockstep_1, 8400",
    "HTTPS://n1.example/, n1.example, -1",
    "http://n1.1st:8400/lockstep, n1.1st, 8400",
    "http://[::1]:8400, [::1], 8400"
  })
  void urlHasTheHostsThatAPeerAddressMayHave(String text, String host, int port) {
    URI url = HttpUrl.parse(text);
    assertTrue(HttpUrl.isValid(url));
    assertEquals(host, HttpUrl.host(url));
    assertEquals(port, HttpUrl.port(url));
    assertEquals(host + ":1", PeerAddress.parse(host + ":1").toString());
  }

  @ParameterizedTest
  @CsvSource({
    "http://shop_n1:8400/v1/cluster?a, 127.0.0.7, http://127.0.0.7:8400/v1/cluster?a",
    "https://shop_n1/v1, ::1, https://[0:0:0:0:0:0:0:1]/v1"
  })
  void requestToAHostWithUnderscoreGoesToItsAddress(URI url, String address, URI expected) {
    URI target = HttpUrl.withHost(url, InetAddress.ofLiteral(address));
    assertEquals(expected, HttpRequest.newBuilder(target).build().uri());
  }

  @Test
  void hostWithUnderscoreIsComparedAndAllowedAsOrigin() {
    assertTrue(Address.parse("shop_n1:8400").isMeantBy(URI.create("http://shop_n1:8400")));
    assertEquals(
        List.of("http://shop_console:3000", "http://shop_console"),
        new ClientRules(
                List.of("http://Shop_Console:3000/", "http://shop_console:80"),
                1,
                1,
                100,
                15_000,
                null,
                null,
                List.of())
            .origins());
  }
}
