# SPDX-License-Identifier: LGPL-2.1-or-later
"""The declarations of paxosnl.h, for ctypes. userspace/tests/python.py compares the two."""
from __future__ import annotations

import ctypes
import errno
import functools
from ctypes import (CFUNCTYPE, POINTER, Structure, c_bool, c_char, c_char_p, c_int, c_size_t,
                    c_uint, c_uint32, c_uint64, c_void_p)
from typing import Any

from ._errors import Failed

OK, FAILED, REFUSED, NOT_KNOWN, NO_RESULT = range(5)
LOCK_WAITING = 0
IN_FLIGHT = 1024
NAME_MAX = 255


class Receipt(Structure):
    _fields_ = [('status', c_int), ('error', c_int), ('instance', c_uint64), ('client', c_uint64),
                ('sequence', c_uint64), ('why', c_char_p)]


class Entry(Structure):
    _fields_ = [('group_id', c_uint32), ('group', c_char_p), ('instance', c_uint64),
                ('client', c_uint64), ('sequence', c_uint64), ('digest', c_uint64),
                ('kind', c_uint32), ('length', c_uint32), ('value', c_void_p), ('hash', c_uint64),
                ('previous', c_uint64), ('trimmed', c_uint64), ('topic', c_char_p)]


class Claim(Structure):
    _fields_ = [('election', c_bool), ('name', c_char * (NAME_MAX + 1)),
                ('value', c_char * (NAME_MAX + 1)), ('node', c_uint32), ('pid', c_uint32),
                ('ttl', c_uint32), ('token', c_uint64), ('renewed', c_uint64)]


class Info(Structure):
    _fields_ = [('size', c_uint32), ('group_id', c_uint32), ('node', c_uint32),
                ('leader', c_uint32), ('ballot', c_uint64), ('members', c_uint64),
                ('voters', c_uint64), ('recovery', c_uint64)]


class Scrub(Structure):
    _fields_ = [('size', c_uint32), ('result', c_uint32), ('served', c_uint64), ('done', c_uint64),
                ('total', c_uint64), ('interval', c_uint64), ('request', c_uint64)]


DoneCb = CFUNCTYPE(None, POINTER(Receipt), c_void_p)
EntryCb = CFUNCTYPE(c_int, POINTER(Entry), c_void_p)
FileCb = CFUNCTYPE(c_int, c_int, c_void_p)
ClaimCb = CFUNCTYPE(None, POINTER(Claim), c_void_p)


class Application(Structure):
    _fields_ = [('apply', EntryCb), ('save', c_void_p), ('load', c_void_p), ('topic', c_char_p),
                ('from', c_uint64)]


class Service(Structure):
    _fields_ = [('size', c_uint32), ('name', c_char_p), ('topic', c_char_p),
                ('instance', c_uint64), ('hash', c_uint64), ('apply', EntryCb), ('save', FileCb),
                ('load', FileCb), ('freeze', FileCb)]


# The type of the result, and those of the arguments.
FUNCTIONS: dict[str, tuple[Any, ...]] = {
    'log_open': (c_int, POINTER(c_void_p), c_char_p),
    'log_open_channel': (c_int, POINTER(c_void_p), c_int),
    'log_close': (None, c_void_p),
    'log_error': (c_char_p, c_void_p),
    'log_set_timeout': (None, c_void_p, c_uint),
    'log_run': (c_int, c_void_p, c_uint),
    'log_fd': (c_int, c_void_p),
    'log_submit': (c_int, c_void_p, c_char_p, c_char_p, c_size_t, DoneCb, c_void_p),
    'log_execute_begin': (c_int, c_void_p, c_char_p, c_char_p, c_size_t, DoneCb, c_void_p),
    'log_resolve_begin': (c_int, c_void_p, c_uint64, c_uint64, DoneCb, c_void_p),
    'log_barrier': (c_int, c_void_p, DoneCb, c_void_p),
    'log_save_begin': (c_int, c_void_p, DoneCb, c_void_p),
    'log_follow': (c_int, c_void_p, POINTER(Application), c_void_p),
    'log_serve': (c_int, c_void_p, POINTER(Service), c_void_p),
    'log_request': (c_void_p, c_void_p),
    'log_instance': (c_uint64, c_void_p),
    'log_hash': (c_uint64, c_void_p),
    'log_durable': (c_int, c_void_p, c_uint64),
    'log_durable_due': (ctypes.c_bool, c_void_p),
    'log_journaled': (c_int, c_void_p, POINTER(c_uint64)),
    'log_report': (c_int, c_void_p, c_int, c_char_p, c_char_p),
    'log_alive': (c_int, c_void_p),
    'log_set_size': (c_int, c_void_p, c_uint64, c_int),
    'log_scrub': (c_int, c_void_p, POINTER(Scrub)),
    'log_stalled': (c_char_p, c_void_p),
    'log_info': (c_int, c_void_p, POINTER(Info)),
    'log_recovery': (c_int, c_void_p, POINTER(c_uint64)),
    'log_claims_stale': (c_int, c_void_p, ClaimCb, c_void_p),
    'lock_open': (c_int, c_void_p, c_char_p, c_uint, POINTER(c_void_p)),
    'lock_try': (c_int, c_void_p, c_char_p, c_uint, POINTER(c_void_p)),
    'election_open': (c_int, c_void_p, c_char_p, c_char_p, c_uint, POINTER(c_void_p)),
    'lock_wait': (c_int, c_void_p, c_int),
    'lock_state': (c_int, c_void_p),
    'lock_token': (c_uint64, c_void_p),
    'lock_left': (c_uint, c_void_p),
    'lock_close': (None, c_void_p),
    'lock_close_begin': (c_int, c_void_p, DoneCb, c_void_p),
}


@functools.cache
def library() -> ctypes.CDLL:
    try:
        lib = ctypes.CDLL('libpaxosnl.so.0', use_errno=True)
        for name, (result, *arguments) in FUNCTIONS.items():
            function = getattr(lib, 'paxosnl_' + name)
            function.restype, function.argtypes = result, arguments
    except (OSError, AttributeError) as error:
        raise Failed(errno.ELIBACC, f'{error}: install libpaxosnl0, 0.9 or later') from None
    return lib


# ctypes would silently cut a text at a NUL, and a number at its width.

def text(name: str, value: str | None) -> bytes | None:
    if value is None:
        return None
    if not isinstance(value, str):
        raise TypeError(f'invalid {name} {value!r}: expected a str')
    if '\0' in value:
        raise ValueError(f'invalid {name} {value!r}: expected no NUL')
    return value.encode(errors='surrogateescape')


def string(value: bytes) -> str:
    return value.decode(errors='surrogateescape')


def unsigned(name: str, value: int, bits: int = 64) -> int:
    if not isinstance(value, int) or not 0 <= value < 1 << bits:
        raise ValueError(f'invalid {name} {value!r}: expected an int from 0 to 2**{bits} - 1')
    return value


def milliseconds(name: str, seconds: float) -> int:
    if not 0.001 <= seconds <= 4e6:
        raise ValueError(f'invalid {name} {seconds!r}: expected 0.001 to 4,000,000 seconds')
    return round(seconds * 1000)
