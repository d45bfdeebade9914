/** The code that the resources of several subjects share: parameters, fields and lists. */
@NullMarked
package io.lockstep.http.resource;

import org.jspecify.annotations.NullMarked;
