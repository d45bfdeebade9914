// Describes errors in the words of the dialogs. It reads only their codes and fields, never the words of `detail`.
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

/** Says which input of the dialog is wrong, because `detail` has the name that it has in the API. */
function wrongInput({ detail, field, parameter }) {
  const input = FIELDS[field ?? parameter];
  return input ? `check ${input}: ${detail}` : detail;
}

const WORDS = {
  forbidden: ({ cause, detail, needs }) => (needs && !cause ? `your user lacks the permission ${permission(needs)}: ask an administrator to grant it` : detail),
  "ttl-out-of-range": outOfRange,
  "duration-out-of-range": outOfRange,
  "bad-duration": ({ field }) => `${FIELDS[field] ?? field} is not a duration such as 15s or 1m30s: enter a number followed by ms, s, m, h or d`,
  "bad-field": wrongInput,
  "bad-parameter": wrongInput,
  "level-too-low": ({ needed }) => `this needs level ${needed} of the cluster: see lockstep upgrade`,
};

/** The text for the body of an error response. */
export const describe = (body) => (Object.hasOwn(WORDS, body.code) ? WORDS[body.code](body) : body.detail);
