import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, Socket, type AddressInfo } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { messageOf } from "./errors.js";
import { variable } from "./settings.js";

const PORT_TAKEN = 72;
const LOG_CHARACTERS_MAX = 20_000;
/** These variables would set options of the node. */
const OPTION = /^LOCKSTEP_(?!(CACHE|HEAP|JAVA_HOME|JAVA_OPTS|LOG_LEVEL)$)/;
const REMEDY =
  "Set LOCKSTEP_JAR to the path of lockstep.jar, or LOCKSTEP_HOME to the folder that contains " +
  "bin/lockstep.";

/** A node, with the connection that it opens to its kit. It ends with that connection. */
export interface TestProcess {
  addresses: string[];
  send: (...words: string[]) => Promise<string>;
  close: () => Promise<void>;
}

export async function startProcess(attempts = 5): Promise<TestProcess> {
  const [program, ...words] = await command();
  const listener = createServer();
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const inherited = Object.entries(process.env).filter(([name]) => !OPTION.test(name));
  const env = {
    LOCKSTEP_HEAP: "256m",
    ...Object.fromEntries(inherited),
    LOCKSTEP_TEST_CONTROL: String((listener.address() as AddressInfo).port),
  };
  const node = spawn(program, [...words, "node"], { env, stdio: ["ignore", "pipe", "pipe"] });
  let log = "";
  for (const output of [node.stdout, node.stderr])
    (output instanceof Socket ? output.unref() : output).on(
      "data",
      (text) => (log = (log + String(text)).slice(-LOG_CHARACTERS_MAX)),
    );
  const ended = once(node, "close").then(() => `Its log:\n${log}`, messageOf);
  try {
    const [socket] = (await Promise.race([once(listener, "connection"), ended.then(() => [])])) as [
      Socket?,
    ];
    if (!socket) throw new Error(`The node did not start. ${REMEDY} ${await ended}`);
    const send = sender(socket, ended);
    const addresses = (await send("link")).split(" ");
    node.unref(); // A test that forgets to close the node still ends.
    return {
      addresses,
      send,
      async close() {
        node.ref();
        socket.destroy();
        if (node.exitCode === null && !node.signalCode) await once(node, "exit");
      },
    };
  } catch (error) {
    if (node.exitCode === PORT_TAKEN && attempts > 1) return await startProcess(attempts - 1);
    throw error;
  } finally {
    listener.close();
  }
}

function sender(socket: Socket, ended: Promise<string>): TestProcess["send"] {
  const replies = createInterface(socket.on("error", () => undefined))[Symbol.asyncIterator]();
  let open = 0;
  return async (...words) => {
    open++;
    socket.ref().write(`${words.map(encodeURIComponent).join(" ")}\n`);
    const reply = socket.destroyed ? undefined : await replies.next().catch(() => undefined);
    if (--open === 0) socket.unref();
    if (!reply || reply.done) throw new Error(`The node has ended. ${await ended}`);
    if (!reply.value.startsWith("ok")) throw new Error(reply.value.slice("error ".length));
    return reply.value.slice("ok ".length);
  };
}

async function command(): Promise<[string, ...string[]]> {
  const program = (home: string | undefined, name: string) =>
    home ? join(home, "bin", name) : name;
  const jar = variable("LOCKSTEP_JAR");
  if (!jar) return [program(variable("LOCKSTEP_HOME"), "lockstep")];
  // The jar itself runs on Java 17, and finds a Java for the server.
  const java = program(variable("LOCKSTEP_JAVA_HOME") ?? variable("JAVA_HOME"), "java");
  const { stdout } = await promisify(execFile)(java, ["-jar", jar, "java"]).catch(
    (cause: unknown) => {
      throw new Error(`Java cannot run ${jar}. Check that path, and LOCKSTEP_JAVA_HOME.`, {
        cause,
      });
    },
  );
  return [
    stdout.trim().replace(/.*\n/g, ""),
    `-Xmx${variable("LOCKSTEP_HEAP") ?? "256m"}`,
    "-XX:TieredStopAtLevel=1",
    "-jar",
    jar,
  ];
}
