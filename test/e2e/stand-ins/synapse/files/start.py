#!/usr/bin/python3
"""Like the public image's mode "run": it needs a configuration file, and root continues as user 991."""
import os
import sys

SYNAPSE_USER = 991

mode, *options = sys.argv[1:] or ['run']
if mode != 'run':
    sys.exit(f'this stand-in has only the mode "run", got "{mode}"')
if not any(option.startswith(('-c', '--config-path')) for option in options):
    path = os.environ.get('SYNAPSE_CONFIG_PATH', '/data/homeserver.yaml')
    if not os.path.exists(path):
        sys.exit(f"Config file '{path}' does not exist.")
    options += ['--config-path', path]
if os.getuid() == 0:
    os.setgroups([])
    os.setgid(SYNAPSE_USER)
    os.setuid(SYNAPSE_USER)
os.execv(sys.executable, [sys.executable, '-m', 'synapse.app.homeserver', *options])
