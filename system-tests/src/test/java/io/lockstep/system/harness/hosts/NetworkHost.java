package io.lockstep.system.harness.hosts;

import java.util.ArrayList;
import java.util.List;

/** A host of a {@link Network}: a network namespace with one network interface. */
public final class NetworkHost {
  private final Network network;
  private final String name;
  private final int number;
  private volatile String address;
  private volatile String otherAddress;

  NetworkHost(Network network, String name, int number, String address, String otherAddress) {
    this.network = network;
    this.name = name;
    this.number = number;
    this.address = address;
    this.otherAddress = otherAddress;
  }

  /** Its name, which all hosts of the network resolve, also with {@code .example} appended. */
  public String name() {
    return name;
  }

  /** Its present IPv4 address. */
  public String address() {
    return address;
  }

  /** The address that it gets when it moves. */
  public String otherAddress() {
    return otherAddress;
  }

  /** Gives the host its other address, and makes all hosts resolve its name to that one. */
  public void move() {
    String old = address;
    network.changeAddress(this, otherAddress);
    address = otherAddress;
    otherAddress = old;
    network.writeNames();
  }

  /**
   * Returns the command line that runs {@code command} on this host. The wrapper execs the command,
   * so signals to its pid reach the command.
   */
  public List<String> command(List<String> command) {
    List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", namespace()));
    all.addAll(command);
    return all;
  }

  /** Runs a shell script on this host that must succeed; returns its output. */
  public String run(String script) {
    return Commands.run(command(List.of("bash", "-c", script)).toArray(String[]::new));
  }

  String namespace() {
    return network.namespace(name);
  }

  /** The hardware address, which stays the same when the host moves. */
  String hardwareAddress() {
    return "02:00:00:00:00:%02x".formatted(number);
  }

  @Override
  public String toString() {
    return name + " (" + address + ")";
  }
}
