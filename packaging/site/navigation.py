"""A hook of MkDocs that makes the navigation from the index, so that both list the same pages.

The home page omits the index, because the navigation stands beside it.
"""

import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.pages import Page

INDEX = "README.md"
ALL_PAGES = "\n## All pages\n"
ENTRY = re.compile(r"^- \[(.+?)\]\((\w[\w/-]*\.md)\)", re.MULTILINE)


def entries(text: str, docs: Path, folder: Path) -> list[dict[str, object]]:
    """Returns the pages with which the list items begin. A further index becomes a section."""
    found: list[dict[str, object]] = []
    for label, link in ENTRY.findall(text):
        title, page = label.replace("`", ""), folder / link
        if page.name == INDEX:
            below = entries((docs / page).read_text("utf-8"), docs, page.parent)
            found.append({title: [page.as_posix(), *below]})
        else:
            found.append({title: page.as_posix()})
    return found


def on_config(config: MkDocsConfig) -> None:
    docs = Path(config.docs_dir)
    config.nav = [{"Home": INDEX}]
    for section in (docs / INDEX).read_text("utf-8").split(ALL_PAGES)[1].split("\n### ")[1:]:
        heading, _, text = section.partition("\n")
        config.nav.append({heading: entries(text, docs, Path())})


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    return markdown.split(ALL_PAGES)[0] if page.file.src_uri == INDEX else markdown
