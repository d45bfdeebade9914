"""Finds the program that starts a node."""

import os
import re
import shutil
import subprocess
from pathlib import Path

# Other LOCKSTEP_ variables would set options of the node.
_INHERITED = ("LOCKSTEP_CACHE", "LOCKSTEP_JAVA_OPTS", "LOCKSTEP_LOG_LEVEL")
_JVM_VARIABLES = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")


def find_server() -> tuple[list[str], dict[str, str]]:
    """Returns a command and its environment: from LOCKSTEP_JAR, LOCKSTEP_HOME or the PATH."""
    environment = {
        name: value
        for name, value in os.environ.items()
        if name in _INHERITED or not name.startswith("LOCKSTEP_")
    }
    heap = os.environ.get("LOCKSTEP_HEAP", "").strip() or "256m"
    jar = _path("LOCKSTEP_JAR")
    if jar is None:
        return [_launcher()], {**environment, "LOCKSTEP_HEAP": heap}
    if not jar.is_file():
        raise RuntimeError(f"{jar} is not a file. Set LOCKSTEP_JAR to the path of lockstep.jar.")
    options = [_heap_option(heap), "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"]
    options += ["--sun-misc-unsafe-memory-access=allow"]
    options += environment.get("LOCKSTEP_JAVA_OPTS", "").split()
    return [_java(jar), *options, "-jar", str(jar)], environment


def _heap_option(heap: str) -> str:
    size = re.fullmatch("([0-9]+[kmgt]|[0-9]{9,})i?b?", "".join(heap.lower().split()))
    if size is None:
        raise RuntimeError(f"LOCKSTEP_HEAP is {heap!r}. Give a size such as 512m or 4g.")
    return f"-Xmx{size[1]}"


def _path(variable: str) -> Path | None:
    value = os.environ.get(variable, "").strip()
    return Path(value).expanduser().absolute() if value else None


def _launcher() -> str:
    home = _path("LOCKSTEP_HOME")
    launcher = shutil.which("lockstep", path=home / "bin" if home else None)
    if launcher is None:
        raise RuntimeError(
            f"Lockstep's server is not in {home or 'the PATH'}. Set LOCKSTEP_JAR to the path of"
            " lockstep.jar, or LOCKSTEP_HOME to the folder that contains bin/lockstep."
        )
    return launcher


def _java(jar: Path) -> str:
    """The jar itself runs on Java 17, and finds a Java for the server."""
    homes = filter(None, map(_path, ("LOCKSTEP_JAVA_HOME", "JAVA_HOME")))
    folders = [*(str(home / "bin") for home in homes), *os.get_exec_path()]
    java = shutil.which("java", path=os.pathsep.join(folders))
    remedy = "lockstep.jar needs Java 25 or newer. Set LOCKSTEP_JAVA_HOME to the folder of one."
    if java is None:
        raise RuntimeError(remedy)
    environment = {name: value for name, value in os.environ.items() if name not in _JVM_VARIABLES}
    search = subprocess.run([java, "-jar", jar, "java"], env=environment, capture_output=True)
    if search.returncode != 0:
        raise RuntimeError(f"{remedy} {java} printed:\n{search.stderr.decode(errors='replace')}")
    return os.fsdecode(search.stdout.splitlines()[-1])
