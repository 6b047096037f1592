"""The programs and plugins that a member needs in its image (image_check.py)."""
import os
import re
import subprocess

from ..engine.image_check import missing

# The probes of the sidecars need the last two.
PROGRAMS = ('mysqld', 'mysql', 'find', 'grep')
PLUGINS = ('group_replication.so', 'mysql_clone.so')


def lacking() -> list[str]:
    return missing(PROGRAMS) or missing_plugins()


def missing_plugins() -> list[str]:
    """Returns none if the server doesn't print their folder: it reports a missing plugin at its start too."""
    done = subprocess.run(['mysqld', '--no-defaults', '--verbose', '--help'], capture_output=True, encoding='utf-8', errors='replace')
    folder = re.search(r'^plugin-dir +(/.*)$', done.stdout, re.MULTILINE)
    return ['the plugin ' + plugin for plugin in PLUGINS if folder and not os.path.exists(os.path.join(folder.group(1), plugin))]
