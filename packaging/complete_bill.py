"""Prints Maven's CycloneDX bill of materials, with the parts of a release that are not jars.

usage: complete_bill.py BILL JDK LOCKSTEP_RUN
"""

import json
import re
import subprocess
import sys
from pathlib import Path

NOTICES = Path(__file__).parent / "licenses/bundled-code.txt"
CONSOLE_NOTICE = r"includes (\S+) (\S+), for the console\n=+\n\n.*(MIT|Apache) License"
LICENSES = {"MIT": "MIT", "Apache": "Apache-2.0"}


def component(kind, name, version, purl, spdx, **more):
    fields = {"type": kind, "bom-ref": purl, "name": name, "version": version, "purl": purl}
    return {**fields, "licenses": [{"expression": spdx}], **more}


def java_runtime(jdk):
    version = re.search(r'^JAVA_VERSION="(.+)"', Path(jdk, "release").read_text(), re.M)[1]
    return component(
        "application",
        "openjdk",
        version,
        f"pkg:generic/oracle/openjdk@{version}",
        "GPL-2.0-only WITH Classpath-exception-2.0",
        cpe=f"cpe:2.3:a:oracle:openjdk:{version}:*:*:*:*:*:*:*",
        # Grype applies Java's rules for version numbers only to a package of this type.
        properties=[{"name": "syft:package:type", "value": "binary"}],
    )


def go_library(program):
    output = subprocess.check_output(["go", "version", program], text=True)
    version = re.search(r": go([\d.]+)", output)[1]
    purl, cpe = f"pkg:golang/stdlib@{version}", f"cpe:2.3:a:golang:go:{version}:-:*:*:*:*:*:*"
    return component("library", "stdlib", f"go{version}", purl, "BSD-3-Clause", cpe=cpe)


def console_libraries():
    for title, version, terms in re.findall(CONSOLE_NOTICE, NOTICES.read_text()):
        name = title.lower()
        yield component("library", name, version, f"pkg:npm/{name}@{version}", LICENSES[terms])


def main(maven_bill, jdk, program):
    bill = json.loads(Path(maven_bill).read_text())
    release = bill["metadata"]["component"]
    version = release["version"]
    purl = f"pkg:generic/lockstep-run@{version}"
    run = component("application", "lockstep-run", version, purl, "Apache-2.0")
    parts, go = [java_runtime(jdk), run, *console_libraries()], go_library(program)
    bill["components"] += [*parts, go]
    root = next(each for each in bill["dependencies"] if each["ref"] == release["bom-ref"])
    root["dependsOn"] += [part["bom-ref"] for part in parts]
    bill["dependencies"].append({"ref": purl, "dependsOn": [go["bom-ref"]]})
    print(json.dumps(bill, indent=2))


if __name__ == "__main__":
    main(*sys.argv[1:])
