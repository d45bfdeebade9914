/** {@code lockstep check}: a recorded workload on a running cluster, and its verdict. */
@NullMarked
package io.lockstep.cli.check;

import org.jspecify.annotations.NullMarked;
