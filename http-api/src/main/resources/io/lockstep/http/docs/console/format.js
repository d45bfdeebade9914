// Writes numbers, sizes and times for people.

export const number = (value) => value.toLocaleString("en-US");

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

export const percent = (share) => (share > 0 && share < 0.01 ? "<1%" : `${Math.floor(share * 100)}%`);

export function size(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${Number(value.toFixed(value < 10 && power > 0 ? 1 : 0))} ${units[power]}`;
}

/** A duration with its two largest units, such as "3 min 20 s". */
export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  const parts = [
    [Math.floor(seconds / 86400), "d"],
    [Math.floor(seconds / 3600) % 24, "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds % 60, "s"],
  ];
  const first = parts.findIndex(([value]) => value > 0);
  const shown = first < 0 ? parts.slice(3) : parts.slice(first, first + 2).filter(([value]) => value > 0);
  return shown.map((part) => part.join(" ")).join(" ");
}

/** Like `duration`, for a time that can be below a second. */
export const elapsed = (millis) => (millis >= 1000 ? duration(millis) : `${millis < 1 ? "<1" : Math.floor(millis)} ms`);

/** The distance of a time from `now` in one unit, such as "3 h ago" or "in 20 min". */
export function relative(millis, now) {
  const seconds = Math.abs(millis - now) / 1000;
  const [length, unit] = seconds >= 2 * 86400 ? [86400, "d"] : seconds >= 5400 ? [3600, "h"] : seconds >= 60 ? [60, "min"] : [1, "s"];
  const text = `${number(Math.round(seconds / length))} ${unit}`;
  return millis > now ? `in ${text}` : `${text} ago`;
}

const twoDigits = (value) => String(value).padStart(2, "0");

export const day = (date) => `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;

export const clock = (date) => [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(":");

/** The offset of the browser's time zone. Abbreviations are ambiguous, so a node would refuse them as input. */
function zone(date) {
  const minutes = Math.abs(date.getTimezoneOffset());
  return minutes === 0 ? "UTC" : `${date.getTimezoneOffset() > 0 ? "-" : "+"}${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}`;
}

/** A time in the browser's time zone, in a form that dialogs and the command line accept. */
export function fullTime(text) {
  const date = new Date(text);
  return `${day(date)} ${clock(date)} ${zone(date)}`;
}

/** The start of the history as it is shown. The second before it would be refused as input. */
export const roundedUp = (text) => text && new Date(Math.ceil(Date.parse(text) / 1000) * 1000).toISOString();

/** As fullTime, but without the day if it is today. */
export const time = (text) => fullTime(text).replace(`${day(new Date())} `, "");

export const list = (words) => new Intl.ListFormat("en-GB").format(words);
