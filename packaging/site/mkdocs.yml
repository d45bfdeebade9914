# The script build sets the variables. The navigation comes from docs/README.md.
site_name: !ENV SITE_NAME
# The page for status 404 needs the public address to find its styles.
site_url: !ENV [SITE_URL, '']
docs_dir: ../../docs
site_dir: ../../target/site

extra:
  sources_url: !ENV SOURCES_URL
  mermaid: !ENV MERMAID

hooks: [navigation.py, github_markdown.py, tabs.py, source_links.py, diagrams.py]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  custom_dir: theme
  font: false
  icon:
    logo: material/lock
  features: [content.code.copy, content.tabs.link, navigation.footer, search.highlight, toc.follow]
  palette:
    - {media: '(prefers-color-scheme: light)', scheme: default}
    - {media: '(prefers-color-scheme: dark)', scheme: slate}

extra_css: [manual.css]
extra_javascript: [search.js]

plugins:
  - search:
      # A single hyphen does not separate, so that If-Lock and grant-lost are one word each.
      separator: '[\s,;:=/()\[\]"]+|--|\.(?!\d)'

markdown_extensions:
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
  - pymdownx.tabbed:
      alternate_style: true
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
