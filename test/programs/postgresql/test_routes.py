"""The ways from the backups in a path to a target, and what the listing shows of them."""
import contextlib
import io
import json
import random
import subprocess
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.backup import recovery, repository, store_errors, wal_archive
from cdk8s_patterns.postgresql.backup.job import listing
from cdk8s_patterns.postgresql.backup.member import routes
from postgresql.archives import archive_of, backup_at, files_of, lsn, major_with, segment

LATEST = {'targetType': 'latest'}
AT_65 = {'targetType': 'time', 'target': '1970-01-01T00:01:05.5Z'}
POINT = {'targetType': 'restore-point', 'target': 'x'}
THREE = [backup_at(2), backup_at(5), backup_at(7)]
# the WAL, the promotions, the backups, the source; the backups to try, or the error
ROUTES = {
    'no hole': ('1:1-9', {}, THREE, LATEST, ['07', '05', '02']),
    'a hole that a later backup makes unnecessary': ('1:1-3 1:5-9', {}, THREE, LATEST, ['07', '05']),
    'a hole after the last backup': ('1:1-7 1:9', {}, THREE, LATEST, 'lacks the WAL segment ' + segment(1, 8)),
    'the end is lost, as a backup proves': ('1:1-6', {}, THREE, LATEST, 'lacks the WAL segment ' + segment(1, 7)),
    'no WAL at all': ('', {}, THREE, POINT, 'lacks the WAL segment'),
    'two disasters': ('1:1-7 2:8 3:9-11', {1: 8, 2: 9}, THREE, LATEST, ['07', '05', '02']),
    'a timeline without a segment': ('1:1-7 3:8-9', {1: 8, 2: 8}, THREE, LATEST, ['07', '05', '02']),
    'the segment of the promotion is lost': ('1:1-8 2:9', {1: 8}, THREE, LATEST,
                                             'lacks the WAL segment ' + segment(2, 8)),
    'the history is lost': ('1:1-7 2:8', {}, THREE, LATEST, 'lacks 00000002.history'),
    'a path that began without a history': ('3:5-9', {}, [backup_at(5, 3)], LATEST, ['05']),
    'a backup of the replaced primary': ('1:1-7 2:6-9', {1: 6}, THREE, LATEST, ['05', '02']),
    'a restore point, also on the replaced primary': ('1:1-7 2:6-9', {1: 6}, THREE, POINT, ['05', '02', '07']),
    'a time': ('1:1-9', {}, THREE, AT_65, ['05', '02']),
    'a time before a hole': ('1:1-7 1:9', {}, THREE, AT_65, ['05', '02']),
    'a time, and a backup without its own WAL': ('1:1-4 1:6-9', {}, THREE, AT_65, ['02']),
    'a time before all backups': ('1:1-9', {}, THREE[2:], AT_65, 'after 1970-01-01T00:01:10Z, the end of 07'),
    'the end of a backup, right before a hole': ('1:1-7 1:9', {}, THREE, {'targetType': 'backup-end'}, ['07', '05', '02']),
    'a named backup': ('1:1-9', {}, THREE, {**LATEST, 'backup': '02'}, ['02']),
    'a named backup before a hole': ('1:1-3 1:5-9', {}, THREE, {**LATEST, 'backup': '02'}, 'lacks the WAL segment'),
    'a named backup after the time': ('1:1-9', {}, THREE, {**AT_65, 'backup': '07'}, 'no backup was complete before'),
    'an unknown name': ('1:1-9', {}, THREE, {**LATEST, 'backup': 'x'}, 'no backup x: .* such as 02, 05, 07'),
}


class Routes(unittest.TestCase):
    def test_reach_the_target_or_name_what_is_missing(self):
        for title, (wal, promotions, backups, source, expected) in ROUTES.items():
            with self.subTest(title):
                arguments = backups, archive_of(wal, backups, promotions), source
                if isinstance(expected, str):
                    self.assertRaisesRegex(OSError, expected, routes.candidates, *arguments)
                else:
                    self.assertEqual(expected, [backup['label'] for backup in routes.candidates(*arguments)])

    def test_name_the_last_timeline_that_has_wal(self):
        archive = archive_of('1:1-7 2:8 3:9', promotions={1: 8, 2: 9})
        self.assertEqual(['3', 'current'], [archive.target_timeline(one) for one in (backup_at(2), backup_at(9, 3))])

    def tried(self, failures, is_ordered=True, store=None):
        attempt = mock.Mock(side_effect=[*failures, None])
        with contextlib.redirect_stdout(io.StringIO()):
            return routes.first_success(store or mock.Mock(), THREE[::-1], is_ordered, attempt)

    def test_continue_with_the_next_backup_after_any_damage(self):
        self.assertEqual('02', self.tried([repository.Damaged(), OSError()]))
        self.assertEqual('05', self.tried([recovery.Unreachable()]))
        self.assertRaisesRegex(OSError, 'from 07: a; from 05: b', self.tried, map(OSError, 'abc'))

    def test_replay_the_same_wal_only_once(self):
        self.assertRaises(OSError, self.tried, [recovery.EndsEarly()])
        self.assertEqual('05', self.tried([recovery.EndsEarly()], is_ordered=False))

    def test_end_with_an_outage(self):
        store = mock.Mock(**{'all_stanzas.side_effect': OSError('down')})
        self.assertRaisesRegex(OSError, 'down', self.tried, [OSError()], store=store)

    def test_know_the_major_version_of_the_image(self):
        with mock.patch.object(subprocess, 'run',
                               return_value=mock.Mock(stdout='postgres (PostgreSQL) 18.6 - Percona')):
            self.assertEqual('18', recovery.version_of('bin'))


class Archives(unittest.TestCase):
    def test_have_a_hole_exactly_where_a_segment_is_missing_with_any_segment_size(self):
        generator = random.Random(1)
        for _ in range(300):
            size = generator.choice(wal_archive.SEGMENT_SIZES)
            # around the end of the first 4 GiB
            first = 2**32 // size + generator.choice((-3, -2, -1, 1))
            promotion, missing = first + generator.randrange(1, 6), first + generator.randrange(-1, 8)
            wal = ' '.join('%d:%d' % (1 + (number >= promotion), number) for number in range(first, first + 9)
                           if number != missing)
            backup = backup_at(first, size=size)
            store = mock.Mock(stanza='pg', **{
                'names.return_value': {**files_of(wal, size), '17-1/00000002.history': {}},
                'run.return_value': '# 3\t0/0\n\n1\t%s\tno recovery target specified\n' % lsn(promotion * size + 7)})
            expected = 'the archive lacks the WAL segment ' + segment(1 + (missing >= promotion), missing, size)
            self.assertEqual(expected if missing >= first else None,
                             wal_archive.Archive.read(store, major_with(backup)).hole(backup))


def manifest(**files):
    lines = ['pg_data/%s=%s' % (name, json.dumps(entry)) for name, entry in files.items()]
    return '[backrest]\n\n[target:file]\n%s\n\n[target:file:default]\nbackrest-checksum="1"' % '\n'.join(lines)


class Listing(unittest.TestCase):
    def test_splits_the_windows_at_holes(self):
        archive = archive_of('1:1-3 1:5-7 2:8-9', THREE, {1: 8})
        found = listing.windows(THREE, archive, lambda names: int(names[-1][16:], 16) * 10 + 5)
        self.assertEqual([('00:21', '00:35'), ('00:51', '01:35')],
                         [(one['from'][14:19], one['to'][14:19]) for one in found])

    def test_knows_that_a_new_archive_has_no_commit_yet(self):
        archive, store = archive_of('1:1-30', THREE, {}), mock.Mock(**{'content.return_value': b''})
        store.files.return_value = {name + '-0.zst': {} for name in archive.segments}
        archive.size, names = 1, sorted(archive.segments)
        zstd = mock.Mock(**{'ZSTD_decompress.return_value': 1})
        for count, stdout, stderr, expected in (
                (3, 'desc: COMMIT 1970-01-01 00:01:05.5 UTC', '', 65), (3, '', 'could not find file', 0),
                (30, '', 'could not find file', None), (3, '', 'could not find a valid record after 0/1000000', None)):
            with mock.patch('ctypes.CDLL', return_value=zstd), \
                    mock.patch('subprocess.run', return_value=subprocess.CompletedProcess([], 1, stdout, stderr)):
                self.assertEqual(expected, listing.last_commit(store, 'bin', archive, names[:count]))

    def test_finds_each_missing_or_short_file_also_in_an_earlier_backup(self):
        text = manifest(empty={'size': 0}, own={'size': 9, 'repo-size': 5},
                        shared={'size': 9, 'repo-size': 5, 'bni': 2, 'bno': 10, 'reference': 'F'})
        files = {'I/pg_data/own.zst': {'size': 5}, 'F/bundle/2': {'size': 15}}
        self.assertIsNone(listing.missing_file('I', text, files))
        for name, entry in files.items():
            self.assertEqual(name, listing.missing_file('I', text, {**files, name: {'size': entry['size'] - 1}}))
            self.assertEqual(name, listing.missing_file('I', text, {key: files[key] for key in files if key != name}))

    def test_reads_the_copy_of_a_manifest(self):
        files = {'F/backup.manifest': {}, 'F/backup.manifest.copy': {}}
        for results, problem in (([repository.Damaged(), manifest()], None), ([manifest()[:20], manifest()], None),
                                 (['', repository.Damaged()], 'its manifest is missing or damaged')):
            self.assertEqual(problem, listing.damage(mock.Mock(**{'run.side_effect': results}), 'F', files))

    def test_fails_with_the_reason_if_nothing_can_be_read(self):
        with mock.patch.object(listing, 'config', dict), contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertEqual(1, listing.main('bin', 'restoreFrom'))
        self.assertEqual(['the cluster has no restoreFrom'], json.loads(output.getvalue())['problems'])


class Errors(unittest.TestCase):
    def test_name_the_passphrase_or_the_damaged_file(self):
        plain, opened, closed = (store_errors.InfoFile(*pair) for pair in (
            ('[backrest]', '[backrest]'), ('Salted__', '[backrest]'), ('Salted__', '\ufffd')))
        for files, has_passphrase, expected in (
                ([opened] * 4, True, None), ([closed, opened, None, opened], True, None), ([None] * 4, True, None),
                ([closed] * 4, True, 'another passphrase'), ([closed] * 4, False, 'set restoreFrom.passphrase'),
                ([plain] * 4, True, 'remove restoreFrom.passphrase'),
                ([opened, opened, closed, None], True, 'backup.info and its copy'),
                ([None, closed, plain, plain], False, 'archive.info and its copy')):
            location = {'path': 'p', **({'passphraseFile': 'f'} if has_passphrase else {})}
            found = store_errors.info_problem(
                'restoreFrom', location, {name: file for name, file in zip(store_errors.INFO_FILES, files) if file})
            self.assertRegex(found or 'none', expected or '^none$')

    def test_never_have_undecrypted_bytes(self):
        generator = random.Random(1)
        for _ in range(200):
            noise = generator.randbytes(60).decode(errors='replace')
            done = subprocess.CompletedProcess([], 29, '',
                                               'ERROR: [029]: key/value found outside of section at line 1: ' + noise)
            self.assertEqual('ERROR: [029]: key/value found outside of section', store_errors.message(done))

    def test_are_the_same_for_each_attempt(self):
        for retries in ('on 2 retries from 30538-45904ms', 'on retry at 5012ms'):
            self.assertEqual('timeout', store_errors.printable('timeout\n  [HostConnectError] %s: timeout' % retries))

    def test_of_the_store_say_what_to_check(self):
        for text, advice in (('HTTP request failed with 403 (Forbidden):', 'keys'),
                             ('HTTP request failed with 404', 'bucket'),
                             ('unable to get address for \'x\'', 'endpoint'), ('unable to verify certificate', ' ca ')):
            self.assertRegex(store_errors.with_advice(text, 'backup'), ': check.*%s.*backup.store' % advice)

    def test_of_an_idle_upload_are_an_outage(self):
        text = 'HTTP request failed with 400 (Bad Request): RequestTimeout'
        self.assertTrue(store_errors.is_outage(text))
        self.assertEqual(text, store_errors.with_advice(text, 'backup'))

    def test_of_a_bad_request_blame_the_region_only_without_another_code(self):
        for code, is_region in (('', True), ('AuthorizationHeaderMalformed', True), ('IllegalLocationConstraintException', True),
                                ('InvalidBlockList', False), ('EntityTooSmall', False), ('InvalidPart', False)):
            text = store_errors.with_advice('HTTP request failed with 400 (Bad Request): ' + code, 'backup')
            self.assertEqual(is_region, 'check the region' in text, code)

    def test_of_a_wrong_credential_name_it_and_are_no_damage(self):
        dump = ('HTTP request failed with %s:\n*** Path/Query ***:\nGET /?%s=secret\n*** Response Content ***:\n'
                '<Error><Code>%s</Code></Error>')
        sts = 'Action=AssumeRoleWithWebIdentity&WebIdentityToken'
        with mock.patch.object(repository, 'config', lambda: {'backup': {'location': {'path': 'orders'}}}):
            path = repository.Repository('backup')
        path.info_problem = lambda: None
        for code, output, expected in (
                (39, dump % (400, sts, 'InvalidIdentityToken'), 'InvalidIdentityToken from STS: check the role'),
                (39, dump % (403, sts, 'AccessDenied'), 'AccessDenied from STS: check the role'),
                (29, "unable to find child 'AssumeRoleWithWebIdentityResult':0 in node", 'check the role'),
                (39, 'unable to get authentication token: [invalid_grant] Invalid JWT Signature.', 'check the keys'),
                (39, 'HTTP request failed with 400:\n*** Response Content ***:\n{"error":"invalid_grant"}',
                 '400: invalid_grant: check the keys'),
                (39, dump % (400, 'prefix', 'ExpiredToken'), 'ExpiredToken: check the keys'),
                (39, dump % (403, 'prefix', 'InvalidObjectState'), 'such as Glacier'),
                (39, dump % (403, 'prefix', 'AccessDenied') + ' perform: kms:Decrypt', 'kms:Decrypt: allow this'),
                *((39, 'failed with 403:\n*** Path/Query ***:\n  %s\n<Code>AccessDenied<' % line, advice)
                  for line, advice in {'GET /?list-type=2': 's3:ListBucket', 'GET /a': 's3:GetObject',
                                       'PUT /a': 's3:PutObject', 'POST /?delete=': 's3:DeleteObject',
                                       'DELETE /a': 's3:DeleteObject', 'GET /v1/credentials': 'the role'}.items()),
                (39, dump % (403, 'prefix', 'AuthorizationFailure'), 'firewall'),
                (39, dump % (403, 'prefix', 'RequestTimeTooSkewed'), 'the clock'),
                (39, dump % (403, 'prefix', 'QuotaExceeded'), 'raise the quota'),
                (39, 'failed with 403:\n*** {"reason": "retentionPolicyNotMet"}', 'no retention policy'),
                (39, dump % (403, 'prefix', 'SignatureDoesNotMatch'), '403: SignatureDoesNotMatch: check the keys')):
            path.query = mock.Mock(return_value=[{'repo': [{'status': {'code': 99, 'message': output}}]}])
            self.assertRaisesRegex(OSError, expected, path.describe)
            error = path.error(subprocess.CompletedProcess([], code, '', output))
            self.assertIs(OSError, type(error))
            self.assertIn(expected, str(error))
            self.assertNotIn('secret', str(error))
