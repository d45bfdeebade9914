import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { createSecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { messageOf } from "./errors.js";
import { parseFields } from "./json.js";

const TOKEN_FILE = "tokenFile or LOCKSTEP_AUTH_TOKEN_FILE";

/**
 * The last valid token and certificates. It reads the small files synchronously, because a
 * renewal must not queue behind the program's work in the thread pool.
 */
export class Credentials {
  token: string | undefined;
  tls: { ca?: string; cert?: string; key?: string } = {};
  readonly #tokenFile: string | undefined;
  readonly #folder: string | undefined;

  constructor(token?: string, tokenFile?: string, folder?: string) {
    if (token) this.token = checkToken("token or LOCKSTEP_AUTH_TOKEN", token);
    this.#tokenFile = tokenFile && resolve(tokenFile);
    this.#folder = folder && resolve(folder);
    this.read();
    // A pipe can be read only once.
    if (tokenFile && !statSync(tokenFile).isFile()) this.#tokenFile = undefined;
  }

  /** Whether other credentials may appear after a 401. */
  get renewable(): boolean {
    return Boolean(this.token ? this.#tokenFile : this.#folder);
  }

  read(): void {
    try {
      if (this.#tokenFile) this.token = readToken(this.#tokenFile);
    } finally {
      if (this.#folder) this.#readFolder(this.#folder);
    }
  }

  #readFolder(folder: string): void {
    const read = (name: string) => readPem(resolve(folder, name));
    // While a renewal replaces the files, both can be missing for a moment.
    const hasPair =
      this.tls.cert ?? ["tls.crt", "tls.key"].some((name) => existsSync(resolve(folder, name)));
    try {
      const tls = {
        ca: read("ca.crt"),
        ...(hasPair ? { cert: read("tls.crt"), key: read("tls.key") } : {}),
      };
      if (isDeepStrictEqual(tls, this.tls)) return;
      if (Object.values(tls).includes("")) throw new Error("a file is empty");
      new X509Certificate(tls.ca);
      createSecureContext(tls);
      this.tls = tls;
    } catch (cause) {
      const remedy = "Give the folder that 'lockstep certs user' wrote.";
      throw new TypeError(`certificates or LOCKSTEP_CERTS: ${messageOf(cause)}. ${remedy}`, {
        cause,
      });
    }
  }
}

function readPem(file: string): string {
  const text = readFileSync(file, "utf8").trimStart();
  if (text !== "" && !text.includes("-----BEGIN ")) throw new Error(`${file} must be PEM in UTF-8`);
  return text;
}

/** The file has the token, or the response of the API that created it. */
function readToken(file: string): string {
  // The message has no path, which may be a token in the wrong variable.
  if (!existsSync(file))
    throw new TypeError(`${TOKEN_FILE} names no file. Give the auth token's file.`);
  const text = readFileSync(file, "utf8").trim();
  if (text.includes("\0") || text.includes("\ufffd")) {
    throw new TypeError(`${TOKEN_FILE}: ${file} is not text in UTF-8. Save it as UTF-8.`);
  }
  return checkToken(
    `The content of ${TOKEN_FILE}`,
    text.startsWith("{") ? parseFields(text).token : text,
  );
}

function checkToken(setting: string, token: unknown): string {
  if (typeof token === "string" && /^[!-~]+$/.test(token.trim())) return token.trim();
  throw new TypeError(`${setting} is not one word of ASCII. Give only the auth token.`);
}
