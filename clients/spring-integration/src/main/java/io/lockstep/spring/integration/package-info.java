/** Spring Integration's locks and leader election on Lockstep. */
@NullMarked
package io.lockstep.spring.integration;

import org.jspecify.annotations.NullMarked;
