# SPDX-License-Identifier: GPL-2.0
"""Make the C reference from a header, and link each "paxosnl_NAME()" of the manual to it.

A page that ends with the comment ".. reference: HEADER" keeps only its title, and gets the header's
text. The program in the setting kernel_doc converts the comments that begin with two stars.
"""
import re
import subprocess
import textwrap
from collections.abc import Iterator
from pathlib import Path

import sphinx
from docutils import nodes
from sphinx.addnodes import pending_xref
from sphinx.application import Sphinx


def convert_documented(program: str, header: Path) -> Iterator[str]:
    """Yield the text for each kernel-doc comment, in the header's order."""
    text = subprocess.run([program, '-rst', '-sphinx-version', sphinx.__version__, header],
                          stdout=subprocess.PIPE, text=True, check=True).stdout
    functions = re.findall(r'^\.\. c:function:: [^(]*?(\w+) \(', text, re.M)
    for item in re.split(r'^(?=\.\. c:)', text, flags=re.M)[1:]:
        # Unlike C, Sphinx has one name space for structures and functions.
        if item.split()[2] in functions and not item.startswith('.. c:function'):
            item = f'.. c:namespace-push:: @tag\n\n{item}\n.. c:namespace-pop::\n'
        yield item


def convert_comment(comment: str) -> str:
    """A first line that stands alone and is no sentence is a heading."""
    text = re.sub(r'^ \* ?', '', comment[2:-2], flags=re.M).strip()
    text = re.sub(r'\A([^.\n]+)(?=\n\n|\Z)', lambda m: f'{m[1]}\n{"=" * len(m[1])}', text)
    parts = re.split(r'((?:^\t.*\n?)(?:\n*\t.*\n?)*)', text, flags=re.M)
    for i in range(0, len(parts), 2):
        parts[i] = re.sub(r'[@&]([\w.]*\w)', r'``\1``', parts[i].replace('*', r'\*'))
    for i in range(1, len(parts), 2):
        parts[i] = '\n::\n\n' + parts[i]
    return ''.join(parts)


def convert_declarations(code: str) -> str:
    if re.match(r'#define \w+\s+\S', code):
        return '.. code-block:: c\n\n' + textwrap.indent(code.expandtabs(), '   ')
    return ''.join(f'.. c:{"type" if typedef else "function"}:: {" ".join(rest.split())}\n\n'
                   for typedef, rest in re.findall(r'^(typedef )?(\w[^;]*\));', code, re.M))


def convert(program: str, header: Path) -> Iterator[str]:
    documented = convert_documented(program, header)
    for paragraph in re.split(r'\n\n(?=\S)', header.read_text().split('\n', 1)[1]):
        if paragraph.startswith('/**'):
            yield next(documented)
            continue
        comment, code = re.fullmatch(r'(/\*.*?\*/)?\s*(.*)', paragraph, re.S).groups('')
        yield convert_comment(comment)
        yield convert_declarations(code)


def add_reference(app: Sphinx, page: str, source: list[str]) -> None:
    if found := re.search(r'\A(.*=\n\n).*^\.\. reference: (\S+)\n\Z', source[0], re.M | re.S):
        header = Path(app.srcdir).parent / found[2]
        source[0] = found[1] + '\n\n'.join(convert(app.config.kernel_doc, header))


def link_functions(app: Sphinx, tree: nodes.document) -> None:
    for text in list(tree.findall(nodes.Text)):
        parts = re.split(r'\b(paxosnl_\w+)\(\)', text)
        if len(parts) == 1:
            continue
        # Sphinx would print a literal block from its source, without the links.
        text.parent.rawsource = ''
        is_code = isinstance(text.parent, (nodes.literal, nodes.literal_block))
        inner = nodes.inline if is_code else nodes.literal
        text.parent.replace(text, [
            pending_xref('', inner('', part + '()'), refdomain='c', reftype='func',
                         reftarget=part, refwarn=True) if i % 2 else nodes.Text(part)
            for i, part in enumerate(parts)])


def setup(app: Sphinx) -> None:
    app.add_config_value('kernel_doc', '', 'env')
    app.connect('source-read', add_reference)
    app.connect('doctree-read', link_functions)
