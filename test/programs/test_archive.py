"""`dump` and `load` of a volume, with the machine's tar as the other side."""
import gzip
import io
import os
import random
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.archive.pack import pack
from cdk8s_patterns.archive.unpack import unpack

NAMES = ['a', 'b c', '-rf', '.hidden', 'new\nline', 'grüße😀', os.fsdecode(b'latin-\xe4'), 'x' * 200, '[a]*']


def fill(folder, rng, depth=0):
    files = []
    for name in rng.sample(NAMES, rng.randint(0, 6)):
        path, kind = Path(folder, name), rng.choice(['file', 'file', 'folder', 'link', 'hard'])
        if kind == 'folder' and depth < 3:
            path.mkdir()
            fill(path, rng, depth + 1)
            path.chmod(rng.choice([0o755, 0o700, 0o2770]))
        elif kind == 'link':
            path.symlink_to(rng.choice([*NAMES, '/etc/passwd', '../..']))
        elif kind == 'hard' and files:
            os.link(rng.choice(files), path)
        else:
            path.write_bytes(rng.randbytes(rng.choice([0, 1, 511, 512, 513, 70_000])))
            path.chmod(rng.choice([0o644, 0o600, 0o775]))
            os.utime(path, (0, rng.randint(0, 10 ** 9)))
            files.append(path)


def described(folder):
    paths = [Path(parent, name) for parent, folders, files in os.walk(folder) for name in folders + files]
    return {path.relative_to(folder): os.readlink(path) if path.is_symlink() else (
        path.stat().st_mode, path.is_file() and (path.read_bytes(), path.stat().st_nlink, int(path.stat().st_mtime)))
        for path in paths}


def packed(folder, path=''):
    output = io.BytesIO()
    pack(str(folder), path, output)
    return output.getvalue()


def archive_of(*entries):
    output = io.BytesIO()
    with tarfile.open(fileobj=output, mode='w') as archive:
        for name, kind, target in entries:
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = kind, target
            archive.addfile(entry)
    return output.getvalue()


class Archives(unittest.TestCase):
    def folder(self, **files):
        folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, folder)
        for name, content in files.items():
            (folder / name).write_text(content)
        return folder

    def load(self, folder, content, replaces=False):
        with mock.patch.object(os, 'sync'), mock.patch.object(os, 'getuid', return_value=1):
            return unpack(str(folder), io.BufferedReader(io.BytesIO(content)), replaces)

    def test_random_folders_survive_each_way(self):
        for seed in range(40):
            with self.subTest(seed=seed):
                source, ours, theirs, from_tar = (self.folder() for _ in range(4))
                fill(source, random.Random(seed))

                self.load(ours, packed(source))
                subprocess.run(['tar', '-xpf', '-', '--no-same-owner', '-C', theirs], input=packed(source), check=True)
                self.load(from_tar, subprocess.check_output(['tar', '-czf', '-', '-C', source, '.']))

                self.assertEqual([described(source)] * 3, [described(one) for one in (ours, theirs, from_tar)])

    def test_an_input_that_is_cut_short_anywhere_changes_nothing(self):
        whole, target = packed(self.folder(a='new', b='x' * 600)), self.folder(a='old')
        damaged = gzip.compress(whole)[:-6] + b'\0' * 6
        for content in [*(whole[:size] for size in range(0, 2561, 128)), damaged, b'select 1;' * 100]:
            with self.subTest(size=len(content)):
                self.assertRaisesRegex(OSError, 'no whole tar archive', self.load, target, content, True)
                self.assertEqual((['a'], 'old'), (os.listdir(target), (target / 'a').read_text()))

    def test_other_content_needs_replace_and_no_file_is_deleted(self):
        content, target = packed(self.folder(a='new', same='s', added='')), self.folder(a='old', same='s', other='')

        self.assertRaisesRegex(OSError, '1 files exist .* are a$', self.load, target, content)
        self.assertEqual(['a', 'other', 'same'], sorted(os.listdir(target)))
        self.assertEqual('Loaded 3 files, of which 1 have replaced another.', self.load(target, content, True))
        self.assertEqual((4, 'new'), (len(os.listdir(target)), (target / 'a').read_text()))

    def test_nothing_is_written_outside_of_the_volume(self):
        outside, target = self.folder(secret='s'), self.folder()
        link = ('link', tarfile.SYMTYPE, str(outside))
        for entries in [[('../escaped', tarfile.REGTYPE, '')], [(str(outside / 'escaped'), tarfile.REGTYPE, '')],
                        [link, ('link/escaped', tarfile.REGTYPE, '')], [link, ('a', tarfile.LNKTYPE, 'link/secret')]]:
            with self.subTest(entries[-1][0]):
                self.assertRaises(OSError, self.load, target, archive_of(*entries), True)
                self.assertEqual((['secret'], []), (os.listdir(outside), os.listdir(target)))

    def test_the_markers_of_backups_go_neither_out_nor_in(self):
        source, target = self.folder(**{'.cdk8s-patterns-backup': 'theirs', 'a': ''}), self.folder()
        (source / 'lost+found').mkdir()

        self.load(target, subprocess.check_output(['tar', '-cf', '-', '-C', source, '.']))

        names = tarfile.open(fileobj=io.BytesIO(packed(source))).getnames()
        self.assertEqual((['a'], ['a']), (os.listdir(target), names))

    def test_a_path_keeps_its_place_and_a_missing_one_is_an_error(self):
        source = self.folder(a='')
        (source / 'sub').mkdir()
        (source / 'sub' / 'b').touch()

        self.assertEqual(['sub/b'], tarfile.open(fileobj=io.BytesIO(packed(source, 'sub/b'))).getnames())
        self.assertRaisesRegex(OSError, 'has no typo', packed, source, 'typo')
