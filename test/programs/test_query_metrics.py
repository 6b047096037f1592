import contextlib
import threading
import unittest
from unittest import mock

from cdk8s_patterns.metrics import query_metrics
from programs import Messages

PERIOD = 10


class Queries(unittest.TestCase):
    def setUp(self):
        self.now = 0
        self.first, self.second = mock.Mock(return_value=[{'a': 1}]), mock.Mock(return_value=[{'b': 2}])
        self.thread = query_metrics.QueryThread(query_metrics.Query('first', PERIOD, self.first), query_metrics.Query('second', PERIOD, self.second))
        self.thread.start = mock.Mock()
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(mock.patch.object(query_metrics.time, 'monotonic', lambda: self.now))
        self.printed = stack.enter_context(contextlib.redirect_stdout(Messages()))

    def scrape(self):
        rows = self.thread.scrape('q')
        return [row for row in rows if 'collector' not in row], [row['q_success'] for row in rows if 'collector' in row]

    def runs_after(self, seconds):
        self.now += seconds
        self.first.reset_mock()
        self.thread.collect()
        return self.first.called

    def test_run_periodically_and_only_while_they_are_scraped(self):
        self.assertFalse(self.runs_after(0))
        self.assertEqual(([], [False, False]), self.scrape())
        self.assertEqual([True, False, True], [self.runs_after(seconds) for seconds in (0, PERIOD - 1, 1)])
        self.assertEqual(([{'a': 1}, {'b': 2}], [True, True]), self.scrape())
        self.assertFalse(self.runs_after(query_metrics.SCRAPED_SECONDS + 1))
        self.thread.start.assert_called_once()

    def test_fail_alone_and_visibly(self):
        self.scrape()
        self.runs_after(0)
        for error in (OSError, ValueError, TypeError):
            self.first.side_effect = error('broken')
            self.runs_after(PERIOD)
            self.assertEqual(([{'b': 2}], [False, True]), self.scrape())
        self.assertEqual("can't collect the metrics first: broken\n", self.printed.getvalue())

    def test_that_are_rare_run_again_soon_after_an_error_unless_it_was_slow(self):
        self.thread.queries = [query_metrics.Query('first', 600, self.first)]
        for duration, error, pause in ((0, OSError('starting'), 60), (25, OSError('timeout'), 250), (0, None, 600)):
            def read(duration=duration, error=error):
                self.now += duration
                if error:
                    raise error
                return []

            self.first.side_effect = read
            self.now += 1200
            self.scrape()
            self.assertEqual([True, False, True], [self.runs_after(seconds) for seconds in (0, pause - 1, 1)])

    def test_run_less_often_if_they_are_slow(self):
        for duration, pause in ((1.5, 15), (30, 20)):
            self.first.side_effect = lambda duration=duration: setattr(self, 'now', self.now + duration) or []
            self.scrape()
            self.assertEqual([True, False, True], [self.runs_after(seconds) for seconds in (100, pause - 1, 1)])

    def test_that_hang_delay_no_scrape_and_lose_their_results(self):
        self.scrape()
        self.runs_after(0)
        began, released = threading.Event(), threading.Event()
        self.first.side_effect = lambda: began.set() or released.wait()
        hanging = threading.Thread(target=self.runs_after, args=[PERIOD])
        hanging.start()
        self.addCleanup(hanging.join)
        self.addCleanup(released.set)
        began.wait()
        self.assertEqual([True, True], self.scrape()[1])
        self.now += query_metrics.OVERDUE_SECONDS + 1
        self.assertEqual(([], [False, False]), self.scrape())


class Exposition(unittest.TestCase):
    def test_groups_samples_escapes_labels_and_leaves_out_unknown_values(self):
        rows = [{'db': 'a"\\\n', 'm': True, 'n': None}, {'db': None, 'm': 0.5}]
        self.assertEqual('# HELP m M.\n# TYPE m gauge\nm{db="a\\"\\\\\\n"} 1\nm{db=""} 0.5\n',
                         query_metrics.exposition({'m': ('gauge', 'M.'), 'n': ('counter', 'N.')}, rows))
