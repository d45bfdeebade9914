"""A hook of MkDocs that points links to files outside the manual at the repository."""

import logging
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.pages import Page
from pymdownx.slugs import slugify

UPWARD_LINK = re.compile(r"(?<=\]\()(\.\./[^)#\s]+)(#[^)\s]+)?")
HEADING = re.compile(r"^#+ (.*)", re.MULTILINE)
log = logging.getLogger("mkdocs.hooks.source_links")


def anchors(file: Path) -> set[str]:
    slug = slugify(case="lower")
    return {"#" + slug(heading, "-") for heading in HEADING.findall(file.read_text("utf-8"))}


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, **_: object) -> str:
    docs = Path(config.docs_dir).resolve()

    def adapt(link: re.Match[str]) -> str:
        path, anchor = link.groups("")
        target = ((docs / page.file.src_uri).parent / path).resolve()
        if target.is_relative_to(docs) or not target.exists():
            return link[0]  # MkDocs checks these.
        if anchor and anchor not in anchors(target):
            log.warning("%s links to %s, which has no heading %s", page.file.src_uri, path, anchor)
        return f"{config.extra['sources_url']}/blob/HEAD/{target.relative_to(docs.parent)}{anchor}"

    return UPWARD_LINK.sub(adapt, markdown)
