"""Watches, against a server that streams events as the API server does."""
import http.client
import http.server
import json
import queue
import threading
import time
import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api, watches

PATH = '/api/v1/namespaces/shop/secrets/orders'
END, RESET = b'', None


def version(number):
    return {'metadata': {'resourceVersion': str(number)}}


def event(kind, number):
    return json.dumps({'type': kind, 'object': version(number)}).encode() + b'\n'


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def do_GET(self):
        self.server.paths.append(self.path)
        self.close_connection = True
        self.send_response(200)
        self.send_header('Transfer-Encoding', 'chunked')
        self.end_headers()
        for chunk in iter(self.server.chunks.get, RESET):
            self.wfile.write(b'%x\r\n%s\r\n' % (len(chunk), chunk))

    def log_message(self, *_):
        pass


class WithServer(unittest.TestCase):
    def start(self, *chunks, answer=None, path=PATH):
        self.server = server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        server.paths, server.chunks = [], queue.Queue()
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        patch = mock.patch.multiple(
            kube_api, read=str, connect=lambda: http.client.HTTPConnection(*server.server_address))
        patch.start()
        for cleanup in (patch.stop, server.server_close, server.shutdown, lambda: server.chunks.put(RESET)):
            self.addCleanup(cleanup)
        for chunk in chunks:
            server.chunks.put(chunk)
        self.watches, self.read, self.path = watches.Watches(), mock.Mock(return_value=answer or version(1)), path
        self.requests()

    def requests(self, is_idle=True):
        """Those of one loop."""
        self.read.reset_mock()
        self.watches.begin_loop(is_idle)
        self.watches.watched(self.path, self.read)
        return self.read.call_count

    def until(self, state):
        deadline = time.monotonic() + 20
        while not getattr(self.watches.by_path[self.path], state):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.005)

    def test_only_an_idle_loop_skips_the_request_for_an_unchanged_object(self):
        self.start(event('ADDED', 1))
        self.until('is_confirmed')
        self.assertEqual([0, 1, 0], [self.requests(is_idle) for is_idle in (True, False, True)])
        query = 'fieldSelector=metadata.name%3Dorders&watch=true&timeoutSeconds=120'
        self.assertEqual(['/api/v1/namespaces/shop/secrets?' + query], self.server.paths)

    def test_each_loop_reads_after_any_event_and_any_end_of_the_watch(self):
        for chunk in (*(event(kind, 2) for kind in ('ADDED', 'MODIFIED', 'DELETED', 'ERROR')), b'{', END, RESET):
            with self.subTest(chunk):
                self.start(event('ADDED', 1), chunk)
                self.until('has_ended')
                self.assertEqual((1, 1, 1), (self.requests(), self.requests(), len(self.server.paths)))

    def test_a_watch_that_is_refused_or_begins_with_another_state_is_never_used(self):
        for chunk in (event('ADDED', 2), event('DELETED', 1), b'{"kind": "Status", "code": 403}\n', b'<html>\n', END):
            with self.subTest(chunk):
                self.start(chunk)
                self.until('has_ended')
                self.assertFalse(self.watches.by_path[PATH].is_confirmed)

    def test_a_list_is_read_until_the_watch_has_shown_all_its_objects(self):
        self.start(event('ADDED', 2), answer={'items': [version(1), version(2)]}, path='/pods?labelSelector=a')
        time.sleep(0.1)
        self.assertEqual(1, self.requests())
        self.server.chunks.put(event('ADDED', 1))
        self.until('is_confirmed')
        self.assertEqual(0, self.requests())

    def test_a_change_that_the_watch_has_missed_is_found_before_an_action(self):
        for now, is_current in ((version(1), True), (version(2), False), (None, False)):
            with self.subTest(now):
                self.start(event('ADDED', 1))
                self.until('is_confirmed')
                self.read.return_value = now
                self.assertEqual((0, is_current), (self.requests(), self.watches.are_current()))
                self.assertEqual(0 if is_current else 1, self.requests())


class Renewals(unittest.TestCase):
    def test_one_watch_is_renewed_in_two_minutes_whatever_their_number(self):
        for count in (1, 7, watches.MAX_WATCHES):
            loop, read, clock = watches.Watches(), mock.Mock(return_value=version(1)), [0]
            with mock.patch.object(watches.Watch, 'launch', lambda watch: setattr(watch, 'is_confirmed', True)), \
                    mock.patch.object(time, 'monotonic', lambda clock=clock: clock[0]):
                for minute in range(301):
                    clock[0] = minute * 60
                    loop.begin_loop(True)
                    for name in range(count):
                        loop.watched(str(name), read)
            self.assertEqual(count + 150, read.call_count)
