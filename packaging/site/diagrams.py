"""A hook of MkDocs that adds Mermaid to the site. The theme would load it from another host."""

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

SCRIPT = "assets/mermaid.min.js"


def on_files(files: Files, config: MkDocsConfig) -> None:
    files.append(File.generated(config, SCRIPT, abs_src_path=config.extra["mermaid"]))


def on_page_content(html: str, page: Page, **_: object) -> str:
    if 'class="mermaid"' not in html:
        return html
    return f'{html}<script src="{get_relative_url(SCRIPT, page.url)}"></script>'
