const ENDPOINTS = "LOCKSTEP_ENDPOINTS";
const CREDENTIALS = ["LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"];

type Variables = Record<string, string | undefined>;

/** The state is global, because a test can load a module again. */
function shared<T>(name: string, initial: T): T {
  return ((globalThis as Record<symbol, T | undefined>)[Symbol.for(name)] ??= initial);
}

/** The endpoints of the test kit's nodes, the latest last. */
export const testNodes = shared<string[]>("lockstep.testNodes", []);

const kit = shared<{
  /** The value of LOCKSTEP_ENDPOINTS that the kit has set or found. */
  variable?: string;
  /** The values that it had before a node began. A test may restore one from its own copy. */
  earlier: Set<string | undefined>;
  /** The endpoints of the nodes that have ended. */
  ended: Set<string | undefined>;
  /** The values to restore, if the kit has set LOCKSTEP_ENDPOINTS. */
  replaced?: Variables;
}>("lockstep.testVariables", { earlier: new Set(), ended: new Set() });

/** Makes a node the target of clients and child processes. Returns the function that ends that. */
export function addTestNode(endpoint: string, shell: Variables): () => void {
  const present = process.env[ENDPOINTS];
  const mayReplace = isOwn() || !present || present === shell[ENDPOINTS] || kit.ended.has(present);
  if (testNodes.length === 0) kit.variable = present;
  kit.earlier.add(shell[ENDPOINTS]).add(kit.variable);
  testNodes.push(endpoint);
  if (mayReplace) {
    // A test node would refuse the shell's credentials.
    const hidden = CREDENTIALS.filter((name) => shell[name] && process.env[name] === shell[name]);
    kit.replaced ??= { [ENDPOINTS]: present };
    for (const name of hidden) {
      kit.replaced[name] = shell[name];
      setVariable(name, undefined);
    }
    setVariable(ENDPOINTS, (kit.variable = endpoint));
  }
  return () => removeTestNode(endpoint);
}

function removeTestNode(endpoint: string): void {
  if (!testNodes.includes(endpoint)) return;
  testNodes.splice(testNodes.indexOf(endpoint), 1);
  kit.ended.add(endpoint);
  if (isOwn()) {
    kit.variable = testNodes.at(-1) ?? kit.replaced?.[ENDPOINTS];
    setVariable(ENDPOINTS, kit.variable);
  }
  if (testNodes.length > 0) return;
  for (const [name, value] of Object.entries(kit.replaced ?? {}))
    if (process.env[name] === undefined) setVariable(name, value);
  kit.replaced = undefined;
}

/** Returns whether a test has set LOCKSTEP_ENDPOINTS since its node began. */
export function isSetByTest(): boolean {
  const value = process.env[ENDPOINTS];
  if (testNodes.length === 0 || !value?.trim() || value === kit.variable) return false;
  // A service may load the shell's cluster from a file, in another spelling.
  const earlier = [...kit.earlier].flatMap(addresses);
  const isEarlier = addresses(value).some((address) => earlier.includes(address));
  return testNodes.includes(value) || !(isEarlier || kit.ended.has(value));
}

function addresses(endpoints = ""): string[] {
  return (
    endpoints
      .toLowerCase()
      .replace(/https?:\/\//g, "")
      .match(/[^\s,/]+/g) ?? []
  );
}

/** A client of another cluster still gets the credentials that the kit hides. */
export function hiddenCredential(name: string, endpoints: string): string | undefined {
  if (name in process.env || testNodes.includes(endpoints)) return undefined;
  const value = kit.replaced?.[name]?.trim();
  return value === "" ? undefined : value;
}

function isOwn(): boolean {
  return kit.replaced !== undefined && process.env[ENDPOINTS] === kit.variable;
}

function setVariable(name: string, value: string | undefined): void {
  if (value === undefined) Reflect.deleteProperty(process.env, name);
  else process.env[name] = value;
}
