"""Adapts the links in the Markdown files of an unpacked archive: relink.py FOLDER SOURCES URL

The pages link to paths of the sources. A link to a file that the archive has at another path gets
that path. A link to a file that only the sources have gets the file's address below URL.
"""

import os
import re
import sys
from pathlib import Path

RELATIVE_LINK = re.compile(r"(?<=\]\()(?![a-z]+:)[^)#\s]+")
# The folders of this one, such as prometheus, are at the top of the server's archive.
MOVED = "ops/src/main/"


def relink(page: Path, archive: Path, sources: Path, url: str) -> None:
    def adapt(link: re.Match[str]) -> str:
        path = os.path.relpath(page.parent / link[0], archive)
        if (archive / path).exists() or not (sources / path).exists():
            return link[0]
        moved = archive / path.removeprefix(MOVED)
        return os.path.relpath(moved, page.parent) if moved.exists() else f"{url}/{path}"

    page.write_text(RELATIVE_LINK.sub(adapt, page.read_text("utf-8")), "utf-8")


def main(folder: str, sources: str, url: str) -> None:
    for page in Path(folder).rglob("*.md"):
        relink(page, Path(folder), Path(sources), url)


if __name__ == "__main__":
    main(*sys.argv[1:])
