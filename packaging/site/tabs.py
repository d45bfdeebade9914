"""A hook of MkDocs that shows the languages of an example as tabs.

The comments `<!-- tabs -->` and `<!-- end of tabs -->` enclose them. A line in bold begins each
tab. GitHub hides the comments, and shows the languages one below the other.
"""

import logging
import re

from mkdocs.structure.pages import Page

GROUP = re.compile(r"^<!-- tabs -->$(.*?)^<!-- end of tabs -->$", re.MULTILINE | re.DOTALL)
LABEL = re.compile(r"\*\*([\w ]+)\*\*")
log = logging.getLogger("mkdocs.hooks.tabs")


def convert(line: str) -> str:
    label = LABEL.fullmatch(line)
    return f'=== "{label[1]}"' if label else "    " + line


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    result = GROUP.sub(lambda group: "\n".join(map(convert, group[1].split("\n"))), markdown)
    if "tabs -->" in result:
        log.warning("%s has tabs without a beginning or an end", page.file.src_uri)
    return result
