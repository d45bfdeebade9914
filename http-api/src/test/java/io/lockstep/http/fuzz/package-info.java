/**
 * Fuzz targets for parsers and codecs. They do not depend on the fuzzing engine: {@code
 * bin/lockstep-fuzz} runs them with Jazzer, and {@code FuzzRegressionTest} with stored inputs.
 */
package io.lockstep.http.fuzz;
