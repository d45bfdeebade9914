package io.lockstep.cli.check;

import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.linearizability.Verdict;

/** The complete history of some keys, which is checked and then dropped. */
interface CheckedHistory {
  Verdict verdict();

  /** The request that deletes the keys. */
  ApiRequest deletion();

  /** Explains an illegal history. */
  void printViolation(Output output);

  Json violationToJson();
}
