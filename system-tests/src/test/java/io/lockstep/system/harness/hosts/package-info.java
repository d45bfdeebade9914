/** Several hosts on one machine, for tests of clusters whose members are on different hosts. */
package io.lockstep.system.harness.hosts;
