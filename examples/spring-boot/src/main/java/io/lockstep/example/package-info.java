/** A Spring Boot application whose instances share a scheduled job and elect a leader. */
@NullMarked
package io.lockstep.example;

import org.jspecify.annotations.NullMarked;
