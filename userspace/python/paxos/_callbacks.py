# SPDX-License-Identifier: LGPL-2.1-or-later
"""Refuses a program's functions if a call does not run their body.

A call of an "async def", or of a function with "yield", only makes an object. For save(), that
would look like success, and an empty snapshot would replace the good one.
"""
from __future__ import annotations

import inspect
from collections.abc import Callable
from types import AsyncGeneratorType, CodeType, CoroutineType, GeneratorType
from typing import Any


def _refusal(name: str) -> TypeError:
    return TypeError(f'the log would never run the body of {name}(): expected an ordinary '
                     'function, without "async" and "yield"')


def _deferred_code(result: object) -> CodeType | None:
    if isinstance(result, CoroutineType):
        return result.cr_code
    if isinstance(result, GeneratorType):
        return result.gi_code
    return result.ag_code if isinstance(result, AsyncGeneratorType) else None


def _refuse_result(name: str, result: object) -> None:
    # Otherwise Python would also warn that it was never awaited.
    if isinstance(result, CoroutineType):
        result.close()
    raise _refusal(name)


def check(name: str, function: object, may_yield: bool = False) -> None:
    """Refuse a function, or an object with __call__(), before its first call."""
    for body in function, type(function).__call__:
        if inspect.iscoroutinefunction(body) or inspect.isasyncgenfunction(body):
            raise _refusal(name)
        if inspect.isgeneratorfunction(body) and not may_yield:
            raise _refusal(name)


def run(name: str, function: Callable[..., object], *arguments: object) -> None:
    """Call a function that may hide its kind from check(), behind a decorator or a lambda."""
    result = function(*arguments)
    if _deferred_code(result):
        _refuse_result(name, result)


def run_apply(apply: Callable[[Any], Any], entry: object) -> Any:
    """Like run(), but any result is valid, except the body of a decorated apply() itself."""
    result = apply(entry)
    code = _deferred_code(result)
    if code and (code.co_name == 'apply' or
                 code is getattr(inspect.unwrap(apply), '__code__', None)):
        _refuse_result('apply', result)
    return result
