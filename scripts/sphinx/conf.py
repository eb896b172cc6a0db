# SPDX-License-Identifier: GPL-2.0
"""The configuration of Sphinx, for scripts/html.

The pages are plain reStructuredText, so that a repository viewer shows them too. All that only
Sphinx understands is added by the two extensions in this folder.
"""
import sys
from pathlib import Path

here = Path(__file__).resolve().parent
sys.path.insert(0, str(here))

project = 'paxos.ko'
release = (here.parents[1] / 'VERSION').read_text().strip()
extensions = ['links', 'reference']
primary_domain = 'c'
highlight_language = 'none'
# Commands and messages keep their quotes and dashes.
smartquotes = False
toc_object_entries = False

html_title = f'{project} {release}'
html_theme = 'alabaster'
html_theme_options = {
    'page_width': '76em',
    'sidebar_width': '16em',
    'body_max_width': 'none',
    'font_family': 'sans-serif',
    'font_size': '15px',
    'show_powered_by': False,
}
html_sidebars = {'**': ['about.html', 'searchbox.html', 'navigation.html']}
html_static_path = ['static']
html_copy_source = False
html_show_copyright = False
