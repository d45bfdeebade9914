// Lets the conformance suite control the client. The suite's README describes the protocol.
import { createInterface } from "node:readline";
import { DrivenClient } from "./driver-client.js";
import { describe, emit, type Command } from "./driver-protocol.js";

const PARTS = ["shared", "locks", "semaphore", "election", "once", "watch", "tls", "move"];
const clients = new Map<string, DrivenClient>();

async function perform(command: Command): Promise<unknown> {
  if (command.do === "ping") return { parts: PARTS };
  if (command.do !== "connect") return clients.get(command.client)?.perform(command);
  clients.set(command.client, new DrivenClient(command));
}

createInterface(process.stdin)
  .on("line", (line) => {
    const command = JSON.parse(line) as Command;
    void perform(command)
      .catch(describe)
      .then((result) => emit(Object.assign({ id: command.id }, result)));
  })
  .on("close", () => process.exit());
