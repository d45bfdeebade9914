/** Tests this version with the data and the members of an earlier release. */
package io.lockstep.system.upgrade;
