package io.lockstep.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkAccessTest {
  private static final String LOCAL_URL = "http://127.0.0.1:8400";

  @ParameterizedTest
  @ValueSource(strings = {"http://127.0.5.2:8400", "https://localhost", "http://[::1]:8400"})
  void membersAtLoopbackDoNotFaceTheNetwork(String url) {
    assertFalse(facesNetworkWith(member(url)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "https://n2.example:8400", "http://127.0.0.1.example:8400"})
  void oneMemberWithAnotherOrNoUrlFacesTheNetwork(String url) {
    assertTrue(facesNetworkWith(member(url)));
  }

  @Test
  void plainPortCountsBesideAUrlAtLoopback() {
    assertTrue(facesNetworkWith(withPlainPort("0.0.0.0:2379")));
    assertFalse(facesNetworkWith(withPlainPort("127.0.0.1:2379")));
  }

  private static Json withPlainPort(String address) {
    return member(LOCAL_URL).put("plain_ports", List.of(Json.object().put("address", address)));
  }

  private static Json member(String url) {
    return Json.object().put("client", url);
  }

  private static boolean facesNetworkWith(Json member) {
    return NetworkAccess.facesNetwork(
        Json.object().put("members", List.of(member(LOCAL_URL), member)));
  }
}
