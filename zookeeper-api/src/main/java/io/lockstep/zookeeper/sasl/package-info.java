/** Checks logins with DIGEST-MD5 and Kerberos, by the mechanisms of the JDK. */
@NullMarked
package io.lockstep.zookeeper.sasl;

import org.jspecify.annotations.NullMarked;
