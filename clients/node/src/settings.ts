import { lookup } from "node:dns/promises";
import { hostname } from "node:os";
import { inspect } from "node:util";
import { checkOptions, checkRange } from "./arguments.js";
import { systemClock, type Clock } from "./clock.js";
import { Credentials } from "./credentials.js";
import { hiddenCredential, isSetByTest } from "./test-nodes.js";
import type { ClientOptions } from "./types.js";

const DEFAULT_ENDPOINTS = "127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402";

/** Only the spelling counts, because the result of a look-up can change. */
const LOOPBACK = /^(localhost|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[[0:]*:0*1\])(:\d+)?\/?$/i;

/** The option with which tests replace the clock and the DNS. The package does not export it. */
export const SYSTEM = Symbol("system");

interface System {
  now: Clock;
  lookUp: (host: string) => Promise<string[]>;
}

export interface Settings extends System {
  endpoints: URL[];
  credentials: Credentials;
  timeoutMs: number;
  owner: string;
  keepsOrder: boolean;
  /** The endpoints come from the environment, and not from a test of the kit. */
  isAmbient: boolean;
  warn: (message: string) => void;
}

export function readSettings(options: ClientOptions & { [SYSTEM]?: Partial<System> }): Settings {
  checkOptions(options, [
    "endpoints",
    "certificates",
    "token",
    "tokenFile",
    "timeoutMs",
    "owner",
    "onWarning",
  ]);
  const { endpoints = variable("LOCKSTEP_ENDPOINTS") ?? DEFAULT_ENDPOINTS } = options;
  const credential = (name: string) => variable(name) ?? hiddenCredential(name, String(endpoints));
  const {
    certificates = credential("LOCKSTEP_CERTS"),
    token = options.tokenFile ? undefined : credential("LOCKSTEP_AUTH_TOKEN"),
    tokenFile = token ? undefined : credential("LOCKSTEP_AUTH_TOKEN_FILE"),
    owner = `${process.pid}@${hostname()}`,
    onWarning = emitWarning,
  } = options;
  if (token && tokenFile) throw new TypeError("token and tokenFile are both set. Give only one.");
  if (Buffer.byteLength(owner) > 256)
    throw new RangeError("owner is too long. Give at most 256 bytes.");
  const keepOrder = variable("LOCKSTEP_KEEP_ORDER")?.toLowerCase() ?? "false";
  if (keepOrder !== "true" && keepOrder !== "false")
    throw new TypeError(`LOCKSTEP_KEEP_ORDER is "${keepOrder}". Give true or false.`);
  const urls = String(endpoints).match(/[^\s,]+/g) ?? [""];
  const hasToken = Boolean(token) || Boolean(tokenFile);
  const prefersTls = (url: string) => Boolean(certificates) || (hasToken && !LOOPBACK.test(url));
  return {
    endpoints: urls.map((url) => parseEndpoint(url, prefersTls(url) ? "https" : "http")),
    credentials: new Credentials(token, tokenFile, certificates),
    timeoutMs: checkRange("timeoutMs", options.timeoutMs ?? 10_000, 100, 86_400_000),
    owner,
    isAmbient: options.endpoints === undefined && !isSetByTest(),
    keepsOrder: keepOrder === "true",
    // An exception of the program's callback must end neither a renewal nor the process.
    warn: (message) =>
      void Promise.resolve(message)
        .then(onWarning)
        .catch((error: unknown) =>
          emitWarning(`${message} onWarning has failed: ${inspect(error)}`),
        ),
    now: systemClock(),
    lookUp: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
    ...options[SYSTEM],
  };
}

function emitWarning(message: string): void {
  process.emitWarning(message, "LockstepWarning");
}

export function variable(name: string): string | undefined {
  const value = process.env[name]?.trim();
  return value === "" ? undefined : value;
}

function parseEndpoint(text: string, scheme: string): URL {
  const setting = "endpoints or LOCKSTEP_ENDPOINTS";
  if (text.includes("@")) {
    throw new TypeError(`${setting} has a user or password. Remove it, and use an auth token.`);
  }
  const url = text.includes("://") ? text : `${scheme}://${text}`;
  if (!/^https?:\/\/[^/?#]+\/?$/i.test(url) || !URL.canParse(url) || new URL(url).port === "0") {
    throw new TypeError(`${setting} has the invalid URL "${text}". Write http[s]://HOST:PORT.`);
  }
  return new URL(url);
}
