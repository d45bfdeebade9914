/** Without TypeScript, a misspelled `ifHeld` would silently drop the guard. */
export function checkOptions<T extends object>(options: T, known: (keyof T & string)[]): void {
  const unknown = Object.keys(options).find((name) => !(known as string[]).includes(name));
  const isPlain = Object.prototype.toString.call(options) === "[object Object]";
  if (unknown !== undefined || !isPlain) {
    const fault = isPlain
      ? `The option ${String(unknown)} is unknown`
      : "The options are no object";
    throw new TypeError(`${fault}. Give an object with some of: ${known.join(", ")}.`);
  }
}

export function checkRange(name: string, value: unknown, min: number, max: number): number {
  if (typeof value === "number" && value >= min && value <= max) return value;
  throw new RangeError(`${name} is ${String(value)}. Give a number from ${min} to ${max}.`);
}

export function checkTtl(ttlMs = 15_000): number {
  return checkRange("ttlMs", ttlMs, 1000, 86_400_000);
}

export function checkPeriod(name: string, ms: unknown): number {
  return Math.floor(checkRange(name, ms, 1000, 366 * 86_400_000));
}

export function checkWork(work: unknown): void {
  if (typeof work !== "function") throw new TypeError("The work is missing. Give a function last.");
}
