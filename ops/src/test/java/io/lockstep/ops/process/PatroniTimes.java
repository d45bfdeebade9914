package io.lockstep.ops.process;

/**
 * The times of Patroni in seconds: {@code -Dpatroni.ttl} and so on.
 *
 * @param ttl of the lease that the leader's key is on
 * @param loopWait between two looks at everything, and two renewals
 * @param retryTimeout after which a primary without Lockstep steps down
 * @param useProxies whether Patroni keeps to the nodes that it was given, and does not ask for them
 */
record PatroniTimes(int ttl, int loopWait, int retryTimeout, boolean useProxies) {
  /**
   * The times until the first primary runs. If the put of Patroni's {@code initialize} key times
   * out and still takes effect, all servers wait for each other forever. So this put gets 20
   * seconds, a third of the retry timeout.
   */
  static final PatroniTimes BOOTSTRAP = new PatroniTimes(121, 1, 60, false);

  /** The shortest times that Patroni allows: the TTL covers a loop and two retries. */
  static PatroniTimes ofProperties() {
    return new PatroniTimes(
        Integer.getInteger("patroni.ttl", 7),
        Integer.getInteger("patroni.loopWait", 1),
        Integer.getInteger("patroni.retryTimeout", 3),
        Boolean.getBoolean("patroni.useProxies"));
  }
}
