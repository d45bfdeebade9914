"""Looks at what a guarded function returns, because its body may not have run yet."""

import asyncio
import concurrent.futures
import contextlib
import inspect
from collections.abc import Coroutine, Generator
from typing import TypeVar

T = TypeVar("T")


class UnguardedBodyError(TypeError):
    """The body would run after the release."""


def finish(result: T) -> T:
    """Waits for a future of another thread, and refuses a result whose body runs later."""
    if isinstance(result, concurrent.futures.Future):
        try:
            # The function `wait` would miss a cancellation that no executor confirms.
            with contextlib.suppress(concurrent.futures.CancelledError):
                result.exception()
        except BaseException:
            result.cancel()
            raise
    elif asyncio.isfuture(result):
        if result.cancel():
            raise _refusal("a future of asyncio", "Use lockstep.aio.")
    elif inspect.isawaitable(result):
        # The `close` of another awaitable may end a connection that the program still needs.
        if isinstance(result, Coroutine | Generator):
            result.close()
        raise _refusal("a coroutine", "Give a plain function, or use lockstep.aio.")
    else:
        refuse_generator(result)
    return result


def finish_work(result: object) -> None:
    """For work whose result nobody gets. The exception of a future counts as the work's."""
    if isinstance(finish(result), concurrent.futures.Future):
        assert isinstance(result, concurrent.futures.Future)
        result.result()


def refuse_coroutine(result: object) -> None:
    if isinstance(result, Coroutine):
        result.close()
        raise _refusal("a coroutine that nobody has awaited", "Await it in the function.")


def refuse_generator(result: object) -> None:
    """A generator expression passes: the function that has built it has run."""
    if type(result).__module__ == "contextlib":
        result = getattr(result, "gen", None)  # The result of @contextmanager.
    if inspect.isgenerator(result) and result.gi_frame and not _is_expression(result):
        result.close()
    elif inspect.isasyncgen(result) and result.ag_frame:
        with contextlib.suppress(StopIteration):
            result.aclose().send(None)
    else:
        return
    raise _refusal("a generator", "Take the grant in the generator, or return a list.")


def _is_expression(generator: object) -> bool:
    """Returns whether it is a generator expression, and its source is no generator function."""
    while inspect.isgenerator(generator) and generator.gi_frame:
        if generator.gi_code.co_name != "<genexpr>":
            return False
        generator = generator.gi_frame.f_locals.get(".0")
    return True


def _refusal(kind: str, remedy: str) -> UnguardedBodyError:
    return UnguardedBodyError(
        f"The function has returned {kind}, whose body would run after the release. {remedy}"
    )
