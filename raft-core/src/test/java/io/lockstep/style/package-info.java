/** The style and architecture rules for all modules. A small test in each module checks them. */
@NullMarked
package io.lockstep.style;

import org.jspecify.annotations.NullMarked;
