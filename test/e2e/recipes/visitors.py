"""visitors.py REQUEST: sends it twice a second for ten minutes, and prints the time and the outcome of each."""
import http.client
import json
import os
import sys
import threading
import time

REQUEST = json.loads(sys.argv[1])
TIMEOUT_SECONDS = 5


def visit():
    started = time.time()
    connection = http.client.HTTPConnection(REQUEST['service'], timeout=TIMEOUT_SECONDS)
    try:
        connection.request(REQUEST['method'], REQUEST['path'], REQUEST['body'] or None, REQUEST['headers'])
        response = connection.getresponse()
        response.read()
        outcome = response.status
    except (OSError, http.client.HTTPException) as error:
        outcome = type(error).__name__
    os.write(1, ('%d %d %s\n' % (started * 1000, time.time() * 1000, outcome)).encode())


for _ in range(1200):
    threading.Thread(target=visit).start()
    time.sleep(0.5)
