import json
import random
from unittest import mock

from cdk8s_patterns.mysql.backup import inventory, repository
from mysql.stored_history import HistoryTest, upto
from mysql.test_healing import GROUP

SECOND = 10**6


class DamagedPath(HistoryTest):
    def setUp(self):
        super().setUp()
        self.write_history()
        self.intact = dict(self.server.objects)

    def test_is_restored_by_another_route_or_not_at_all(self):
        for pieces, result in [
            ([], (6, 10)),
            (['backup 6.gz'], (2, 10)),
            (['backup 6.json'], (6, 10)),
            (['backup 2.json', 'backup 6.json'], (6, 10)),
            (['backup 6.gz', 'backup 2.json', 'segment 3.json'], (2, 10)),
            (['segment 2.gz', 'segment 3.gz'], (6, 10)),
            (['segment 2.gz', 'segment 2.json', 'segment 3.gz', 'segment 3.json'], (6, 10)),
            (['segment 4.json', 'segment 5.json'], (6, 10)),
            (['segment 4.gz'], 'hole where .*4-.* is missing'),
            (['segment 5.gz'], 'hole where .*5-.* is missing'),
            (['segment 4.gz', 'segment 4.json', 'segment 5.json'], 'hole where .* doesn\'t follow'),
            (['backup 6.gz', 'segment 2.gz'], '06Z-.* is missing; the archive has a hole'),
            (['backup 6.gz', 'backup 2.gz'], '06Z-.* is missing; .*02Z-.* is missing'),
        ]:
            with self.subTest(pieces):
                self.server.objects = dict(self.intact)
                self.delete(*pieces)
                if isinstance(result, str):
                    self.assertRaisesRegex(OSError, result, self.restored)
                else:
                    self.assertEqual(result, self.restored())

    def test_never_ends_early_whatever_two_objects_suffer(self):
        keys, reached = sorted(key for key in self.intact if key.count('/') == 2), 0
        for seed in range(40):
            rng = random.Random(seed)
            objects = self.server.objects = dict(self.intact)
            chosen = rng.sample(keys, 2)
            for key in chosen:
                content, at = objects.pop(key), rng.randrange(len(self.intact[key]))
                similar = [self.intact[other] for other in keys if other[:12] == key[:12] and other.endswith('.gz')]
                changed = rng.choice([None, content[:at], content[:at] + bytes([content[at] ^ 1]) + content[at + 1:],
                                      rng.choice(similar) if 'binlogs' in key else b'[]'])
                objects.update({} if changed is None else {key: changed})
            # nothing shows that the last segment ever existed, if both of its objects are gone or replaced
            if all('/000000000005' in key for key in chosen):
                continue
            for target, last in (({}, 10), ({'time': 7 * SECOND}, 7), ({'gtid': GROUP + ':5'}, 5)):
                try:
                    self.assertEqual(last, self.restored(**target)[1], (seed, chosen))
                    reached += 1
                except OSError:
                    self.assertTrue(any(key.endswith('.gz') for key in chosen), (seed, chosen))
        self.assertGreater(reached, 60)

    def test_does_not_replace_a_backup_that_is_ahead_of_the_archive(self):
        self.back_up(12)
        self.assertEqual((12, 12), self.restored())
        self.server.objects[self.key('backup 12.gz')] = b''
        for pieces in ([], ['backup 12.json']):
            self.delete(*pieces)
            self.assertRaisesRegex(OSError, 'doesn\'t reach the state of backups/19700101T000012Z', self.restored)
        self.assertEqual((6, 9), self.restored(time=9 * SECOND))

    def test_skips_a_backup_on_which_the_server_does_not_start(self):
        self.back_up(8, executed='')
        self.assertEqual((6, 10), self.restored())

    def test_restores_a_sound_backup_whatever_else_is_missing_as_the_error_says(self):
        name, own = self.repository.names('backups/')[-1][len('backups/'):], self.key('backup 6.gz')
        self.delete('segment 4.gz')
        self.assertRaisesRegex(OSError, 'restoreFrom.backup %s with the target time 1970-01-01T00:00:07Z' % name, self.restored)
        self.assertRaisesRegex(OSError, 'hole', self.restored, time=7 * SECOND)
        self.assertRaisesRegex(OSError, 'hole', self.restored, name, time=8 * SECOND)
        for key in sorted(set(self.server.objects) - {own}):
            del self.server.objects[key]
            self.assertEqual((6, 6), self.restored(name, time=7 * SECOND), key)

    def test_uses_only_a_named_backup(self):
        older, newer = (name[len('backups/'):] for name in self.repository.names('backups/'))
        self.assertEqual((2, 10), self.restored(older))
        self.assertRaisesRegex(OSError, 'before the named backup', self.restored, newer, time=4 * SECOND)
        self.assertRaisesRegex(OSError, 'no backup x: .*' + newer, self.restored, 'x')
        self.delete('backup 6.gz')
        self.assertRaisesRegex(OSError, 'is missing', self.restored, newer)

    def test_names_a_wrong_passphrase_also_without_a_record(self):
        for has_record in (True, False):
            if not has_record:
                del self.server.objects['orders/key.json']
            for passphrase, error in (('other', 'put that passphrase into the Secret'), (None, 'set its passphrase')):
                self.repository = repository.Repository(self.using(passphrase))
                self.assertRaisesRegex(OSError, error, self.restored)

    def test_is_continued_and_expired(self):
        self.delete('segment 5.json', 'backup 6.gz')
        self.archive(9, 12)
        self.assertEqual((2, 12), self.restored())
        self.assertEqual([upto(2)], [backup['gtids'] for backup in self.repository.backups()])
        self.back_up(12)
        self.repository.expire(self.repository.backups()[-1:])
        self.assertEqual(((12, 12), 2), (self.restored(), len(self.repository.store.list('backups/'))))

    def test_of_the_first_release_is_restored(self):
        del self.server.objects['orders/key.json']
        for key, content in self.intact.items():
            if key.endswith('.json') and key.count('/') == 2:
                old = {name: value for name, value in json.loads(content).items() if name not in ('bytes', 'checksum')}
                self.server.objects[key] = json.dumps(old).encode()
        self.assertEqual(((6, 10), (upto(6), upto(10))), (self.restored(), self.repository.ends()))


class Inventory(HistoryTest):
    def test_has_windows_whose_ends_can_be_restored(self):
        self.write_history()
        intact = dict(self.server.objects)
        for pieces, windows, problem in [
            ([], [(3, 9)], '^$'),
            (['segment 3.gz'], [(3, 3), (7, 9)], '3-.*is missing.*hole before binlogs/0+4'),
            (['segment 3.json'], [(3, 9)], 'json is missing or damaged$'),
            (['segment 5.gz'], [(3, 7)], '5-.*is missing'),
            (['backup 2.gz'], [(7, 9)], '02Z-.*is missing'),
        ]:
            with self.subTest(pieces):
                self.server.objects = dict(intact)
                self.delete(*pieces)
                self.server.requests.clear()
                found = inventory.read(self.repository.store)
                self.assertEqual({'GET'}, {request.split()[0] for request in self.server.requests})
                self.assertEqual(windows, [(int(window['from'][-3:-1]), int(window['to'][-3:-1])) for window in found['windows']])
                self.assertRegex(' '.join([*found['problems'], *(one.get('problem', '') for one in found['backups'])]).strip(), problem)
                for second in (second for window in windows for second in window):
                    self.assertEqual(second, self.restored(time=second * SECOND)[1])

    def test_has_the_same_result_with_joined_segments(self):
        for number in range(1, 13):
            self.archive(number, number)
        for number in (1, 4, 9):
            self.back_up(number)
        intact = dict(self.server.objects)
        for number in range(1, 13):
            self.server.objects = dict(intact)
            self.delete('segment %d.%s' % (number, 'gz' if number % 3 else 'json'))
            with mock.patch.object(inventory, 'shortened', list):
                expected = inventory.read(self.repository.store)
            with mock.patch.multiple(inventory, LAST_SEGMENTS=1, BATCH=4):
                self.assertEqual(expected, inventory.read(self.repository.store))

    def test_walks_through_a_full_retention_in_a_few_steps(self):
        chain = [{'name': str(number), 'before': upto(number), 'after': upto(number + 1)} for number in range(1, 40_321)]
        self.assertEqual(2 + inventory.LAST_SEGMENTS, len(inventory.shortened(chain)))
