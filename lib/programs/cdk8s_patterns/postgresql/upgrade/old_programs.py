"""Brings the programs of the old major version into a pod of the new image. As a program, it is the init container with the old image.

PostgreSQL finds its folders relative to its executable, so the copy keeps their paths below ROOT.

Argument: the directory of the old programs.
"""
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

# An emptyDir (upgrade.ts).
FOLDER = Path('/opt/upgrade-from')
ROOT = FOLDER / 'root'
LIBRARIES = FOLDER / 'libraries'
PROGRAMS = FOLDER / 'programs'
# LLVM is larger than all the rest. Without it, the server runs without JIT compilation.
SKIPPED = ('bitcode', 'llvmjit*', 'pgxs', 'man', 'locale', '*.a', 'contrib', 'doc')
# What Patroni, the hooks and pg_upgrade run. Other tools, such as those of PostGIS, can need hundreds of MiB of libraries.
NEEDED = ('initdb', 'pg_basebackup', 'pg_checksums', 'pg_controldata', 'pg_ctl', 'pg_isready', 'pg_resetwal', 'pg_rewind', 'pg_waldump',
          'postgres', 'psql')
# The size of the emptyDir, less room for install(). The kubelet would evict the pod only later, perhaps during the upgrade.
MAX_MEBIBYTES = 159


def below(root: Path, path: str) -> Path:
    return root / path.lstrip('/')


def copy(programs: str) -> None:
    folders = subprocess.check_output([programs + '/pg_config', '--bindir', '--pkglibdir', '--sharedir'], text=True).splitlines()
    shutil.rmtree(ROOT, ignore_errors=True)
    needed = [path for path in Path(folders[0]).iterdir() if path.name in NEEDED]
    below(ROOT, folders[0]).mkdir(parents=True)
    for program in needed:
        shutil.copy(program, below(ROOT, folders[0]))
    for folder in folders[1:]:
        shutil.copytree(folder, below(ROOT, folder), symlinks=True, ignore=shutil.ignore_patterns(*SKIPPED))
    # ldd fails for scripts. The new image has the libraries of the extensions, which can be large
    linked = subprocess.run(['ldd', *needed], capture_output=True, text=True).stdout
    for library in set(re.findall(r'=> (/\S+)', linked)):
        below(LIBRARIES, library).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(library, below(LIBRARIES, library))
    size = sum(path.lstat().st_blocks * 512 for folder in (ROOT, LIBRARIES) for path in folder.rglob('*')) >> 20
    if size >= MAX_MEBIBYTES:
        shutil.rmtree(ROOT)
        sys.exit('the old programs need %d MiB, and only %d fit: set upgradeFromImage to an image without unused extensions' % (size, MAX_MEBIBYTES))
    PROGRAMS.write_text(folders[0])


def install() -> str:
    """In the new image: returns a directory of scripts that run the old programs, with the libraries that this image lacks."""
    scripts, lacking = FOLDER / 'bin', FOLDER / 'lib'
    scripts.mkdir(exist_ok=True)
    lacking.mkdir(exist_ok=True)
    for library in filter(Path.is_file, LIBRARIES.rglob('*')):
        in_image = Path('/', library.relative_to(LIBRARIES))
        if not in_image.exists() and not (lacking / library.name).exists():
            os.link(library, lacking / library.name)
    for program in below(ROOT, PROGRAMS.read_text()).iterdir():
        script = scripts / program.name
        script.write_text('#!/bin/sh\nexport LD_LIBRARY_PATH=%s\nexec %s "$@"\n' % (lacking, shlex.quote(str(program))))
        script.chmod(0o755)
    return str(scripts)


if __name__ == '__main__':
    copy(sys.argv[1])
