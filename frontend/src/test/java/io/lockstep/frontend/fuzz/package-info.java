/** The checks that the fuzz targets of all protocols share. */
@NullMarked
package io.lockstep.frontend.fuzz;

import org.jspecify.annotations.NullMarked;
