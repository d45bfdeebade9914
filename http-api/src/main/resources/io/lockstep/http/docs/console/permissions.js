// Decides what the user may see and do, so that the console sends no request that the node refuses.
import { bytesOf } from "./names.js";

const ROOTS_MAX = 100;

/** The least name after all names with this prefix; undefined if there is none. */
function endOf(prefix) {
  const stem = prefix.replace(/\xff+$/, "");
  return stem ? stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1) : undefined;
}

function rangeOf(permission) {
  const name = bytesOf(permission, "name");
  const prefix = bytesOf(permission, "prefix");
  if (name !== undefined) {
    return { from: name, to: `${name}\0` };
  }
  if (prefix !== undefined) {
    return { from: prefix, to: endOf(prefix) };
  }
  return { from: bytesOf(permission, "from") ?? "", to: bytesOf(permission, "to") };
}

const covers = (range, from, to) =>
  range.from <= from && (range.to === undefined || (to !== undefined && to <= range.to));

const overlaps = (range, from, to) => (to === undefined || range.from < to) && (range.to === undefined || from < range.to);

/** The permissions in a response of /v1/auth. Users and roles are protected in every mode. */
export function permissionsOf(auth) {
  const ranges = (on, verb) =>
    auth.enforced || on === "user"
      ? auth.permissions.filter((permission) => permission.on === on && permission.may === verb).map(rangeOf)
      : [{ from: "" }];
  return {
    any: (on, verb) => ranges(on, verb).length > 0,
    name: (on, verb, name) => ranges(on, verb).some((range) => covers(range, name, `${name}\0`)),
    prefix: (on, verb, prefix) => ranges(on, verb).some((range) => covers(range, prefix, endOf(prefix))),
    someUnder: (on, verb, prefix) => ranges(on, verb).some((range) => overlaps(range, prefix, endOf(prefix))),

    /** The prefixes and the single names under `prefix` that the user may read. */
    readable(on, prefix) {
      if (this.prefix(on, "read", prefix)) {
        return { prefixes: [prefix], names: [] };
      }
      const prefixes = [];
      const names = [];
      for (const range of ranges(on, "read")) {
        // The node joins prefixes that touch, such as "team1" and "team2", into one range.
        let next = range.from;
        for (let i = 0; i < ROOTS_MAX && next && covers(range, next, endOf(next)); i++) {
          prefixes.push(next);
          next = endOf(next);
        }
        if (next && covers(range, next, `${next}\0`)) {
          names.push(next);
        }
      }
      const under = (name) => name.startsWith(prefix);
      return { prefixes: prefixes.filter(under), names: names.filter(under) };
    },
  };
}

/** The text for an empty list of `objects` under `prefix`. It is `none` only if the user may read all of them. */
export function whyEmpty(may, on, prefix, objects, none) {
  if (may.prefix(on, "read", prefix)) {
    return none;
  }
  return may.someUnder(on, "read", prefix)
    ? `Your user may read only some of the ${objects} here, and this list has none of them.`
    : `Your user may not read the ${objects} here.`;
}
