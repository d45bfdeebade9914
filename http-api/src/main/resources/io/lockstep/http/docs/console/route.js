// Keeps the place in the console in the fragment of the address, so that people can share it.
import { url } from "./api.js";
import { useEffect, useState } from "./lib/hooks.js";
import { folderOf, percentDecode, percentEncode } from "./names.js";

/** The address of a view, such as #/locks/backup or #/keys/app/?key=app/mode. */
export const link = (view, name = "", query) => url(`#/${view}${name && `/${percentEncode(name)}`}`, query);

export const keyLink = (key) => link("keys", folderOf(key), { key });

function parse(hash) {
  const [, view, name, query = ""] = hash.match(/^#?\/?([^/?]*)\/?([^?]*)(?:\?(.*))?/);
  const parameters = query.split("&").map((parameter) => parameter.match(/^([^=]*)=?(.*)/));
  return {
    view: view || "overview",
    name: percentDecode(name),
    query: Object.fromEntries(parameters.map(([, name, value]) => [name, percentDecode(value)])),
  };
}

export function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener("hashchange", update);
    update();
    return () => removeEventListener("hashchange", update);
  }, []);
  return parse(hash);
}
