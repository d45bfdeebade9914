"""Gives the package the version and the URL from Lockstep's pom.xml."""

import re
from email.parser import HeaderParser
from pathlib import Path

from setuptools import setup

HERE = Path(__file__).resolve().parent


def version_and_url() -> tuple[str, str]:
    recorded = HERE / "PKG-INFO"
    if recorded.exists():  # an sdist, which has no pom.xml
        metadata = HeaderParser().parsestr(recorded.read_text("utf-8"))
        return metadata["Version"], metadata["Project-URL"].removeprefix("Source, ")
    pom = (HERE.parents[1] / "pom.xml").read_text("utf-8")
    properties = dict(re.findall(r"<([\w.]+)>(.*)</\1>", pom))
    return properties["revision"].replace("-SNAPSHOT", ".dev0"), properties["release.url"]


version, url = version_and_url()
# In pyproject.toml, this form of the license would need setuptools 77.
setup(version=version, project_urls={"Source": url}, license="Apache-2.0")
