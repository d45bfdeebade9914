// Rewords the errors that name parts of the HTTP API, for a user who sees only the console.
import { duration, elapsed } from "./format.js";
import { bytesOf, label } from "./names.js";

/** The fields of requests, as the dialogs call them. */
const FIELDS = { ttl: "the time to live", reason: "the reason", label: "the label", password: "the password", data_base64: "the data" };

function permission(needs) {
  const [name, prefix, from] = ["name", "prefix", "from"].map((field) => bytesOf(needs, field));
  const scope = name ? ` for ${label(name)}` : prefix ? ` for the prefix ${label(prefix)}` : from ? ` for the names from ${label(from)} on` : "";
  return `${needs.on}:${needs.may}${scope}`;
}

const outOfRange = ({ field, min_ms: min, max_ms: max }) => `${FIELDS[field] ?? field} must be from ${elapsed(min)} to ${duration(max)}`;

const WORDS = {
  forbidden: ({ detail, needs }) => (needs ? detail.replace("in the field 'needs'", () => permission(needs)) : detail),
  "acl-denied": ({ detail }) => detail.replace(/send (its )?digest credentials in the header [\w-]+/, "enter digest credentials"),
  "ttl-out-of-range": outOfRange,
  "duration-out-of-range": outOfRange,
  "bad-duration": ({ detail, field }) => detail.replace(field, FIELDS[field] ?? field),
  "level-too-low": ({ needed }) => `this needs level ${needed} of the cluster: see lockstep upgrade`,
  "quota-exceeded": ({ detail }) => detail.replace("quota_bytes", "its quota").replace("POST /v1/cluster/limits", "lockstep limits set"),
  "name-not-found": ({ detail }) => detail.replace(/: check the name in GET .*/, ""),
  "node-not-found": ({ detail }) => detail.replace(" in /v1/tree/changes", ""),
};

/** The text for the body of an error response. */
export function describe(body) {
  const text = Object.hasOwn(WORDS, body.code) ? WORDS[body.code](body) : body.detail;
  return text?.replace(/^(?:field|parameter) '(\w+)'/, (words, field) => FIELDS[field] ?? words);
}
