"""The routes of the OpenAPI files work behind a proxy that hides the headers Lockstep-*."""

import json
import re
from pathlib import Path

import lockstep
from lockstep._grant import _WORDS
from lockstep._request import Request
from support import ScriptedNode, TestCase

DESCRIPTION = Path(__file__).parents[3] / "http-api/src/main/resources/io/lockstep/http/openapi"
PARTS = [json.loads(file.read_bytes()) for file in sorted(DESCRIPTION.glob("*.json"))]
COMPONENTS = {
    f"#/components/{kind}/{name}": value
    for part in PARTS
    for kind, named in part.get("components", {}).items()
    for name, value in named.items()
}
SOURCES = "".join(file.read_text("utf-8") for file in Path(lockstep.__file__).parent.rglob("*.py"))
# The client has no call for arbitrary routes, so only the collections in its sources count.
COLLECTIONS = {
    *re.findall(r'"(/v1/[\w-]+|/\w+z)', SOURCES),
    *(f"/v1/{words[0]}" for words in _WORDS.values()),
}
VALUES = {"integer": 0, "string": "1", "boolean": False, "array": [], "object": {}, "null": None}
BODIES_OF_PROXIES = [
    "<html>Lockstep is down</html>",
    {"status": "ok", "code": 200, "message": "OK", "id": "1", "revision": "7"},
    {"state": "down", "token": "", "count": None, "deleted": False},
]


def resolve(value):
    return resolve(COMPONENTS[value["$ref"]]) if "$ref" in value else value


def operations():
    """Yields the method, an example of the path, and the responses."""
    for part in PARTS:
        for path, methods in part.get("paths", {}).items():
            if re.match(r"(/v1)?/[\w-]*", path)[0] in COLLECTIONS:
                for method, operation in methods.items():
                    yield method.upper(), re.sub("{.*?}", "a/b", path), operation["responses"]


def values(schema):
    if "const" in schema or "enum" in schema:
        return schema.get("enum") or [schema["const"]]
    types = schema["type"]
    return [VALUES[name] for name in (types if isinstance(types, list) else [types])]


def smallest_bodies(schema):
    """Yields bodies with only the required fields: for each alternative, and each listed value."""
    if "anyOf" in schema:
        for alternative in schema["anyOf"]:
            yield from smallest_bodies(resolve(alternative))
        return
    fields = {name: values(resolve(schema["properties"][name])) for name in schema["required"]}
    first = {name: choices[0] for name, choices in fields.items()}
    yield first
    for name, choices in fields.items():
        yield from ({**first, name: choice} for choice in choices[1:])


class UnmarkedResponsesTest(TestCase):
    def setUp(self):
        super().setUp()
        self.node = ScriptedNode(self)
        self.api = self.connect(self.node.url)._api

    def counts(self, method, path, status, body, headers=()):
        self.node.responses = [(status, body)]
        self.node.response_headers = dict(headers, Connection="close")
        try:
            self.api.call(Request(method, path, single_attempt=True))
        except lockstep.UnavailableError as error:
            self.assertEqual("bad-response", error.code)
            return False
        return True

    def test_each_documented_success_counts(self):
        cases = [
            (method, path, int(status), body)
            for method, path, responses in operations()
            for status, response in responses.items()
            if status < "300"
            and (content := resolve(response).get("content", {}).get("application/json"))
            for body in smallest_bodies(resolve(content["schema"]))
        ]
        self.assertLessEqual({"/readyz", "/v1/once/a/b:done"}, {case[1] for case in cases})
        for case in cases:
            headers = {"Request-Id": "1"} if case[1] in ("/livez", "/readyz") else {}
            with self.subTest(case):
                self.assertTrue(self.counts(*case, headers), "add the response to _answers.py")

    def test_own_response_of_a_proxy_counts_for_no_route(self):
        for method, path, _ in operations():
            for body in BODIES_OF_PROXIES:
                self.assertFalse(self.counts(method, path, 200, body), (method, path, body))
