"""Requires TLS of each user but those of `withoutTls`, because the server no longer requires it of all.

It covers every user that was ever declared. A stricter requirement that was set manually, such as X509, stays.
"""
import json
from typing import Callable

from .provisioning import ATTRIBUTE, account

# The values of mysql.user.ssl_type for REQUIRE NONE and REQUIRE SSL.
NONE, SSL = '', 'ANY'
FOUND = """select coalesce(json_objectagg(user, ssl_type), json_object()) from mysql.user
where host = '%%' and user_attributes->'$.metadata."%s"' is not null""" % ATTRIBUTE


def require_tls(sql: Callable[[str], str], exempt: list[str]) -> None:
    todo = []
    for user, required in json.loads(sql(FOUND)).items():
        if user in exempt and required == SSL:
            todo.append('alter user %s require none;' % account(user))
        elif user not in exempt and required == NONE:
            todo.append('alter user %s require ssl;' % account(user))
    if todo:
        sql(''.join(todo))
