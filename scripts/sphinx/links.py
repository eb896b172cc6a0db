# SPDX-License-Identifier: GPL-2.0
"""Make the navigation from the lists in index.rst, and let links to pages point to their HTML."""
import re

from docutils import nodes
from sphinx.application import Sphinx


def add_toctrees(app: Sphinx, page: str, source: list[str]) -> None:
    if page != 'index':
        return
    caption = ''
    for paragraph in source[0].split('\n\n'):
        entries = re.findall(r'^- `(.*) <(.*)\.rst>`_', paragraph, re.M)
        if entries:
            source[0] += f'\n.. toctree::\n   :hidden:\n{caption}\n'
            source[0] += ''.join(f'   {title} <{name}>\n' for title, name in entries)
        elif words := re.match(r'For [\w ]+', paragraph):
            caption = f'   :caption: {words[0]}\n'


def point_to_html(app: Sphinx, tree: nodes.document) -> None:
    for link in tree.findall(nodes.reference):
        if 'refuri' in link:
            link['refuri'] = re.sub(r'^([\w./-]+)\.rst\b', r'\1.html', link['refuri'])


def setup(app: Sphinx) -> None:
    app.connect('source-read', add_toctrees)
    app.connect('doctree-read', point_to_html)
