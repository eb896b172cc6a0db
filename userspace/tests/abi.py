# SPDX-License-Identifier: GPL-2.0
"""abi.py OLD NEW: print what the package "paxos" offers in the directory OLD, and lacks in NEW.

A function may get further parameters that have defaults. A tuple may not grow, because programs
unpack it.
"""
import importlib
import importlib.util
import inspect
import sys

PROTOCOLS = {'__init__', '__enter__', '__exit__', '__aenter__', '__aexit__'}


def load(directory):
    for name in [name for name in sys.modules if name.split('.')[0] == 'paxos']:
        del sys.modules[name]
    sys.path[0] = directory
    package = importlib.import_module('paxos')
    assert package.__file__.startswith(directory), package.__file__
    return package


def function_facts(function):
    yield 'is a coroutine' if inspect.iscoroutinefunction(function) else 'is a function'
    parameters = inspect.signature(function).parameters.values()
    yield f'requires {[each.name for each in parameters if is_required(each)]}'
    for place, each in enumerate(parameters):
        if each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            # Callers cannot name such a parameter.
            yield f'takes any {each.kind.description} arguments'
        elif each.kind != each.KEYWORD_ONLY:
            yield f'takes {each.name} at place {place}'
        if each.kind in (each.KEYWORD_ONLY, each.POSITIONAL_OR_KEYWORD):
            yield f'takes the keyword {each.name}'
        if each.default is not each.empty:
            yield f'has the default {each.name}={each.default!r}'


def is_required(parameter):
    return parameter.default is parameter.empty and \
        parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD)


def class_facts(kind):
    yield from (f'is a {base.__name__}' for base in kind.__mro__)
    yield f'has the abstract methods {sorted(getattr(kind, "__abstractmethods__", []))}'
    if issubclass(kind, tuple):
        yield f'has the fields {kind._fields}'
        yield from (f'has the default {item}' for item in kind._field_defaults.items())
    for name, member in inspect.getmembers(kind):
        if name in PROTOCOLS or not name.startswith('_'):
            yield from (f'.{name} {fact}' for fact in facts(member))


def facts(thing):
    yield 'exists'
    if inspect.isfunction(thing):
        yield from function_facts(thing)
    elif inspect.isclass(thing) and thing.__module__.startswith('paxos'):
        yield from class_facts(thing)
    elif isinstance(thing, property):
        yield 'is a property'
    elif thing is None or isinstance(thing, (str, int, float)):
        yield f'is {thing!r}'


def offers(directory):
    modules = [load(directory)]
    if importlib.util.find_spec('paxos.testing'):
        modules.append(importlib.import_module('paxos.testing'))
    return {f'{name} {fact}'.replace(' .', '.', 1)
            for each in modules for name in each.__all__ for fact in facts(getattr(each, name))}


old, new = map(offers, sys.argv[1:])
assert 'Log.append takes the keyword topic' in old
sys.exit('\n'.join(f'lost: {fact}' for fact in sorted(old - new)) or 0)
