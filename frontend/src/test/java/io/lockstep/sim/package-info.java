/**
 * The simulation of the whole system. Each simulated node has the key-value state machine and the
 * coordinator, and the clients check the contract.
 */
@NullMarked
package io.lockstep.sim;

import org.jspecify.annotations.NullMarked;
