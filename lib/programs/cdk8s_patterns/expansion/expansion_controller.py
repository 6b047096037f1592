"""Expands the claims of a StatefulSet that has no other controller: expansion_controller.py NAME CONFIG."""
import json
import os
import pathlib
import signal
import sys
import time

import kube_api
from apply_status import ApplyStatus
from log_once import LogOnce
from status_report import StatusReport
from volume_expansion import VolumeExpansion

PAUSE_SECONDS = 5
HEARTBEAT = pathlib.Path('/tmp/beat')


class ExpansionController:
    def __init__(self, namespace: str, name: str, config: dict) -> None:
        self.status = StatusReport(namespace, name + '-expansion')
        self.expansion = VolumeExpansion(namespace, name, config, self.status)
        self.applied = ApplyStatus(namespace, kube_api.call)
        self.log = LogOnce()

    def loop(self) -> None:
        try:
            problems = self.expansion.reconcile()
            self.applied.observe(self.expansion.statefulset)
            if self.applied.is_pending():
                self.applied.record(*self.expansion.progress())
            reason = '; '.join(problem.message for problem in problems) or None
            self.log(reason or 'done')
            self.status.waiting(self.expansion.statefulset, reason)
            self.status.problems(self.expansion.statefulset, problems)
        except (OSError, ValueError, KeyError) as error:
            self.log('can\'t reconcile: %s' % (str(error) or repr(error)))


def main(name: str, config: str) -> None:
    # process 1 has no default handler
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    controller = ExpansionController(kube_api.read('namespace'), name, json.loads(config))
    controller.applied.serve()
    while True:
        controller.loop()
        HEARTBEAT.touch()
        time.sleep(PAUSE_SECONDS)


if __name__ == '__main__':
    main(*sys.argv[1:])
