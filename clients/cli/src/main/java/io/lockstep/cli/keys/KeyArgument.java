package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Input;
import io.lockstep.client.Bytes;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The argument that names a key. */
final class KeyArgument {
  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key.",
      converter = CallerBytes.Any.class)
  String key = "";

  @Option(names = "--key-base64", description = "KEY is in base64, for a key that is not text.")
  boolean base64;

  Bytes bytes() {
    if (!base64) {
      return Input.argument(key, "give the key in base64 with --key-base64");
    }
    try {
      return Bytes.of(Fields.decodeBase64(key));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage("'" + key + "' is not base64: omit --key-base64 for a text");
    }
  }

  /** The key, which unlike a prefix cannot be empty. */
  Bytes single() {
    if (key.isEmpty()) {
      throw CommandException.usage("the key is empty: give a key of at least one byte");
    }
    return bytes();
  }

  CommandException notFound() {
    return CommandException.refused(
        "the key '" + bytes() + "' does not exist: 'lockstep kv list' shows the keys");
  }
}
