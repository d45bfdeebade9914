"""Prints the public API of the package, for the comparison that clients/api/README.md describes.

Each line is a fact that a user's program can depend on, so a compatible change only adds lines.
"""

import ast
import dataclasses
import inspect
import re
import typing
from collections.abc import Callable, Iterator
from inspect import Parameter
from pathlib import Path

import lockstep
import lockstep.aio
import lockstep.testing

PROTOCOLS = {"__bool__", "__enter__", "__exit__", "__iter__", "__len__", "__next__"}
PROTOCOLS |= {"__aenter__", "__aexit__", "__aiter__", "__anext__", "__await__", "__call__"}
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)
VARIADIC = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


def describe(name: str, value: object) -> Iterator[str]:
    if typing.get_origin(value) is typing.Literal:
        yield from (f"{name}: can be {choice!r}" for choice in typing.get_args(value))
    elif inspect.isclass(value):
        yield from describe_class(name, value)
    elif inspect.isroutine(value):
        yield from describe_function(name, value)
    else:
        yield f"{name}: attribute"


def describe_class(name: str, cls: type) -> Iterator[str]:
    yield f"{name}: class"
    for base in cls.__mro__[1:-1]:
        if base.__name__ in lockstep.__all__ or base.__module__ in ("builtins", "enum"):
            yield f"{name}: is a {base.__name__}"
    # Only the client calls the constructors of the other classes.
    is_for_tests = cls.__module__.startswith("lockstep.testing")
    if dataclasses.is_dataclass(cls) or issubclass(cls, Exception) or is_for_tests:
        yield from describe_function(name, cls.__init__)
    for member in member_names(cls):
        if member in PROTOCOLS:
            yield f"{name}.{member}: method"
        elif not member.startswith("_"):
            yield from describe(f"{name}.{member}", getattr(cls, member, None))


def member_names(cls: type) -> Iterator[str]:
    """Includes inherited members, and the attributes that only instances have."""
    for owner in cls.__mro__:
        if owner.__module__.startswith("lockstep"):
            yield from vars(owner)
            yield from inspect.get_annotations(owner)
            yield from re.findall(r"\bself\.(\w+)(?:: [^=\n]+)? = ", inspect.getsource(owner))


def describe_function(name: str, function: Callable[..., object]) -> Iterator[str]:
    parameters = list(inspect.signature(function).parameters.values())
    kind = "async function" if inspect.iscoroutinefunction(function) else "function"
    if parameters and parameters[0].name == "self":
        kind = kind.replace("function", "method")
        del parameters[0]
    # One line has all required parameters, so that a new one changes it.
    required = [p.name for p in parameters if p.default is p.empty and p.kind not in VARIADIC]
    yield f"{name}(): {kind} that requires ({', '.join(required)})"
    for position, parameter in enumerate(parameters):
        place = f" at {position}" if parameter.kind in POSITIONAL else ""
        default = "" if parameter.default is parameter.empty else f" = {parameter.default!r}"
        yield f"{name}({parameter.name}): {parameter.kind.description}{place}{default}"


def describe_fixtures() -> Iterator[str]:
    """Reads the source of the plugin, because this interpreter may lack pytest."""
    plugin = Path(lockstep.__file__).parent.with_name("lockstep_pytest.py")
    for function in ast.parse(plugin.read_text()).body:
        for decorator in getattr(function, "decorator_list", []):
            if ast.unparse(decorator).startswith("pytest.fixture"):
                yield f"{plugin.stem}.{function.name}: {ast.unparse(decorator)}"


if __name__ == "__main__":
    lines = {
        line
        for prefix, package in (
            ("", lockstep),
            ("aio.", lockstep.aio),
            ("testing.", lockstep.testing),
        )
        for name in package.__all__
        for line in describe(prefix + name, getattr(package, name))
    }
    lines.update(describe_fixtures())
    print("\n".join(sorted(lines)))
