"""A hook of MkDocs that shows lists and tables as GitHub does.

Python-Markdown needs four blanks for each level of a list, and an empty line before a list. It
also keeps the backslash of an escaped bar in the code of a table.
"""

import re
from collections.abc import Iterator

ITEM = re.compile(r"(-|\d+\.) +")
CELL = re.compile(r"<td\b.*?</td>")


def reindent(lines: list[str]) -> Iterator[str]:
    columns: list[int] = []  # The column at which the content of each open item begins.
    in_code = False
    in_list = False  # Whether an item has begun since the last empty line.
    for line in lines:
        text = line.lstrip(" ")
        indent = len(line) - len(text)
        item = None if in_code else ITEM.match(text)
        if text and not in_code:
            columns = [column for column in columns if column <= indent]
        if item and not in_list:
            yield ""
        yield "    " * len(columns) + line[min(indent, max(columns, default=0)) :]
        if item:
            columns.append(indent + item.end())
        in_list = bool(item or (in_list and text))
        in_code ^= text.startswith("```")


def on_page_markdown(markdown: str, **_: object) -> str:
    return "\n".join(reindent(markdown.split("\n")))


def on_page_content(html: str, **_: object) -> str:
    return CELL.sub(lambda cell: cell[0].replace("\\|", "|"), html)
