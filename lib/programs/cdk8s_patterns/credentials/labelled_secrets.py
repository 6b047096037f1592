"""Runs generated_secrets, and then adds the `labels` by which an operator watches the Secrets."""
import functools
import json
import sys
from typing import Callable

from ..common import kube_api
from ..common.retries import retry
from . import generated_secrets


def label(spec: dict, namespace: str, call: Callable = kube_api.call) -> None:
    path = '/api/v1/namespaces/%s/secrets/%s' % (namespace, spec['name'])
    call('PATCH', path, {'metadata': {'labels': spec.get('labels', {})}}, kube_api.MERGE_PATCH)


def main() -> None:
    generated_secrets.main()
    with open(sys.argv[1]) as file:
        for spec in json.load(file):
            retry(functools.partial(label, spec, kube_api.read('namespace')), attempts=generated_secrets.ATTEMPTS)


if __name__ == '__main__':
    main()
