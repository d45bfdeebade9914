import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { systemClock } from "../src/clock.js";
import { escapeName, Lockstep, LockstepError, type Work } from "../src/index.js";
import { SYSTEM } from "../src/settings.js";
import { BUSY, type Command } from "./driver-protocol.js";
import { Task } from "./driver-task.js";

const clock = systemClock();

export class DrivenClient {
  readonly lockstep: Lockstep;
  readonly now = () => clock() + this.#jumpedMs;
  readonly #tasks = new Map<string, Task>();
  #jumpedMs = 0;
  #lookUps: Partial<Command> = {};

  constructor(connect: Command) {
    const lookUp = async (host: string) => {
      const { fail, delay_ms } = this.#lookUps;
      await setTimeout(delay_ms);
      if (fail || host !== connect.host) throw new Error("unknown host");
      return connect.addresses;
    };
    const options = {
      endpoints: connect.endpoints,
      timeoutMs: connect.timeout_ms,
      certificates: connect.certificates,
      tokenFile: connect.token_file,
      onWarning: () => undefined,
      [SYSTEM]: { now: this.now, lookUp },
    };
    this.lockstep = new Lockstep(options);
  }

  async perform(command: Command): Promise<unknown> {
    const task = this.#tasks.get(command.handle) ?? new Task(this, command);
    this.#tasks.set(command.handle, task);
    const { kv } = this.lockstep;
    const data = (field: "key" | "value") =>
      command[field] ?? Buffer.from(command[`${field}_base64`], "base64");
    const atOnce = async (action: () => Promise<unknown>) => {
      await Promise.all(Array.from({ length: command.count ?? 1 }, action));
    };
    switch (command.do) {
      case "acquire":
      case "lead":
      case "use":
        return task[command.do](command);
      case "release":
        return task.release();
      case "leave":
      case "finish_work":
        task.leave();
        return;
      case "cancel":
      case "interrupt":
        task.interrupt();
        return;
      case "state":
      case "inspect":
      case "jump_clock":
        this.#jumpedMs += command.ms ?? 0;
        return task.inspect();
      case "look_ups":
        this.#lookUps = command;
        return;
      case "crowd":
        return atOnce(() =>
          assert.rejects(
            this.hold(command, () => undefined),
            LockstepError,
          ),
        );
      case "put":
      case "put_many":
        return atOnce(() => kv.put(data("key"), command.count ? "v" : data("value")));
      case "get": {
        const found = (await kv.get(data("key"))) ?? assert.fail("the key is missing");
        return {
          value: found.value,
          value_base64: Buffer.from(found.valueBytes).toString("base64"),
        };
      }
      case "add":
        return this.add(data("key").toString(), command.delta);
      case "watch":
        void task.watch(command.prefix);
        return;
      case "close":
        await this.lockstep.close();
        this.#tasks.forEach((open) => open.leave());
        return;
    }
    throw new Error(`unknown command ${command.do}`);
  }

  async hold(command: Command, work: Work<void>, signal?: AbortSignal): Promise<void> {
    const { kind, name, endless, wait_ms = 0 } = command;
    const options = { ttlMs: command.ttl_ms, waitMs: endless ? undefined : wait_ms, signal };
    if (kind === "election") return this.lockstep.withLeadership(name, options, work);
    if (kind === "semaphore") return this.lockstep.withPermit(name, { ...options, limit: 1 }, work);
    if (kind === "locks") return this.lockstep.withLocks([name, `${name}-2`], options, work);
    if (kind === "once") {
      if (await this.lockstep.once(name, { ...options, period: "p" }, work)) return;
      throw BUSY;
    }
    assert.match(kind, /^(lock|shared)$/);
    return this.lockstep.withLock(name, { ...options, shared: kind === "shared" }, work);
  }

  async add(key: string, delta: number, signal?: AbortSignal) {
    const path = `/v1/counters/${escapeName(key)}:add`;
    const response = await this.lockstep.request("POST", path, { body: { delta }, signal });
    return { value: Number((response.json() as { value: unknown }).value) };
  }
}
