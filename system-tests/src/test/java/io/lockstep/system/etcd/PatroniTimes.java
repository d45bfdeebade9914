package io.lockstep.system.etcd;

/**
 * Patroni's timing settings in seconds, set by {@code -Dpatroni.ttl} and so on.
 *
 * @param ttl the TTL of the lease of the leader key
 * @param loopWait the time between two runs of Patroni's main loop, and so between two renewals
 * @param retryTimeout how long a primary may fail to reach Lockstep before it steps down
 * @param useProxies whether Patroni uses only its configured nodes instead of discovering them
 */
record PatroniTimes(int ttl, int loopWait, int retryTimeout, boolean useProxies) {
  /**
   * The settings that apply until the first primary runs. If the put of Patroni's {@code
   * initialize} key times out and still takes effect, all servers wait for each other forever. So
   * this put gets 20 seconds, a third of the retry timeout.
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
