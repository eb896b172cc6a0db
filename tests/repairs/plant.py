#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""plant.py DIR SOURCE...: copy C files to DIR, with a switch for a bug in each condition.

A bug drops one operand of &&, ||, MIN() or MAX(), or one mask "& ~set", or it lets a condition
always or never hold. DIR/bugs.c gets the names of the bugs, and planted.c turns them on.
"""
from __future__ import annotations

import json
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path

TOKEN = re.compile(r'/\*.*?\*/|"[^"]*"|\w+|->|&&|\|\||<<|>>|[-+*/&|^<>=!]=|\S', re.S)
FUNCTION = re.compile(r'(\w+)\([^(){};]*\)\n(\{\n.*?\n\})', re.S)
ENDS_EXPRESSION = {';', ',', '?', ':', '{', '=', '|=', '&=', '+=', '-=', '*=', 'return', 'else'}
COMPARISONS = {'<', '>', '<=', '>=', '==', '!='}
LOOPS = {'for', 'for_each_index', 'while'}


@dataclass
class Node:
    """A token, or a pair of brackets with all that they enclose."""

    text: str
    start: int
    end: int
    inner: list[Node] = field(default_factory=list)


def parse(source: str, start: int, end: int) -> list[Node]:
    stack = [Node('', start, end)]
    for token in TOKEN.finditer(source, start, end):
        node = Node(token.group(), token.start(), token.end())
        if node.text in (')', ']', '}'):
            stack.pop().end = node.end
        elif not node.text.startswith('/*'):
            stack[-1].inner.append(node)
            if node.text in ('(', '[', '{'):
                stack.append(node)
    return stack[0].inner


def split(nodes: list[Node], operator: str) -> list[list[Node]]:
    parts: list[list[Node]] = [[]]
    for node in nodes:
        if node.text == operator:
            parts.append([])
        else:
            parts[-1].append(node)
    return parts


class Planter:
    """Plants the bugs of one file, and appends their names to a list."""

    def __init__(self, source: str, names: list[str]) -> None:
        self.source = source
        self.names = names
        self.function = ''
        self.insertions: dict[int, str] = {}

    def text(self, nodes: list[Node]) -> str:
        return ' '.join(self.source[nodes[0].start:nodes[-1].end].split())

    def plant(self, nodes: list[Node], wrong: str) -> None:
        """An outer expression must get its bug before an inner one."""
        name = f'{self.function}: {self.text(nodes)} => {wrong}'
        while name in self.names:
            name += ', again'
        cast = '!!' if wrong in ('true', 'false') else ''
        start, end = nodes[0].start, nodes[-1].end
        opening = f'PLANTED({len(self.names)}, {cast}('
        self.insertions[start] = self.insertions.get(start, '') + opening
        self.insertions[end] = f'), {wrong})' + self.insertions.get(end, '')
        self.names.append(name)

    def operand(self, nodes: list[Node]) -> None:
        for operator, neutral in ('||', 'false'), ('&&', 'true'):
            parts = split(nodes, operator)
            if len(parts) > 1:
                for part in parts:
                    self.plant(part, neutral)
                    self.operand(part)
                return
        for part in split(nodes, '&'):
            if part and part[0].text == '~' and len(split(part, '|')) == 1:
                self.plant(part, 'UINT64_MAX')
        for i, node in enumerate(nodes):
            if node.text in ('MIN', 'MAX'):
                for argument in split(nodes[i + 1].inner, ','):
                    self.plant(nodes[i:i + 2], self.text(argument))
            self.statements(node.inner)

    def expression(self, nodes: list[Node], decides: bool) -> None:
        operators = {node.text for node in nodes}
        if '?' in operators:
            self.statements(nodes)
            return
        if not operators & {'&&', '||'} and (decides or operators & COMPARISONS):
            self.plant(nodes, 'true')
            self.plant(nodes, 'false')
        elif decides and '||' not in operators:
            self.plant(nodes, 'false')
        self.operand(nodes)

    def statements(self, nodes: list[Node]) -> None:
        start = 0
        for i, node in enumerate(nodes):
            keyword = nodes[i - 1].text if i else ''
            if keyword == 'if':
                self.expression(node.inner, True)
            elif node.text in ENDS_EXPRESSION:
                self.expression(nodes[start:i], node.text == '?' and nodes[i + 1].text != ':')
                self.statements(node.inner)
            elif keyword not in LOOPS:
                continue
            start = i + 1
        if nodes[start:]:
            self.expression(nodes[start:], False)

    def result(self) -> str:
        for function in FUNCTION.finditer(self.source):
            self.function = function.group(1)
            self.statements(parse(self.source, *function.span(2)))
        return ''.join(self.insertions.get(i, '') + c for i, c in enumerate(self.source))


def main() -> None:
    directory, *sources = map(Path, sys.argv[1:])
    head = '#include "planted.h"\n'
    names: list[str] = []
    for source in sources:
        (directory / source.name).write_text(head + Planter(source.read_text(), names).result())
    rows = ''.join(f'\t{{ {json.dumps(name)} }},\n' for name in names)
    (directory / 'bugs.c').write_text(f'{head}struct bug bugs[] = {{\n{rows}\t{{ 0 }}\n}};\n')


if __name__ == '__main__':
    main()
