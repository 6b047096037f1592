"""Turns pgBackRest's errors into a reason and a way out. Pure functions."""
import re
import subprocess
from typing import NamedTuple, Optional

# pgBackRest reads the copy if the first file is missing or damaged.
INFO_FILES = ('archive.info', 'archive.info.copy', 'backup.info', 'backup.info.copy')
# The start of an info file that isn't encrypted, or is decrypted.
PLAIN = '[backrest]'
# Starts the dump of a request, which may repeat the ID of the key, the times of retries, which would make each failure
# a new report, a hint about pgBackRest's options, or the content of an unreadable file.
DETAILS = r'\*\*\*|\[RETRY|\[\w+\] on (?:\d+ )?retr|HINT:| at line \d+|[^\s -~]'
# pgBackRest before 2.59 reports any error of STS like this, with the exit code of a damaged file.
NO_SESSION = 'AssumeRoleWithWebIdentityResult'
ADVICE = {
    r'failed with 40[013].* from (STS|EKS)|' + NO_SESSION:
        'check the role of %s.store.account, and that it trusts the ServiceAccount of this pod',
    r'unable to get authentication token|invalid_(grant|client)|ExpiredToken': 'check the keys or the identity of %s.store',
    r'InvalidObjectState': 'restore the objects of %s.store from their archive storage class, such as Glacier',
    r' kms:[A-Z]': 'allow this action for the keys or the identity of %s.store, on the KMS key of the bucket',
    r'retentionPolicyNotMet': 'pgBackRest overwrites files, so the bucket of %s.store must have no retention policy',
    r'RequestTimeTooSkewed': 'correct the clock of this node, or that of %s.store',
    r'[Qq]uotaExceeded': 'raise the quota of %s.store',
    r'missing stanza data': 'restore its deleted files from the versions of the bucket, or set another %s.path',
    r'MaxVersionsExceeded': 'add a lifecycle rule for noncurrent versions to the bucket of %s.store',
    r' s3:[A-Z]': 'check the keys or the identity of %s.store, and allow this action for the bucket and path',
    r'failed with 40[13]': 'check the keys or the identity of %s.store, their permissions, and the firewall of the store',
    r'failed with 404': 'check the bucket of %s.store',
    r'failed with (30[17]|400(?!.* [A-Z][a-z]+[A-Z]))|AuthorizationHeaderMalformed|LocationConstraint|Invalid(Region|Uri)':
        'check the region and the endpoint of %s.store',
    r'unable to verify certificate|unable to find hostname': 'check the endpoint and the ca of %s.store',
    r'unable to get address|unable to connect|timeout (connecting|after)':
        'check the endpoint of %s.store, and that NetworkPolicies allow it',
}
# The action of a policy, by the line of the request.
ACTIONS = {r'GET \S*list-type=': 's3:ListBucket', r'(GET|HEAD) /': 's3:GetObject',
           r'DELETE /|POST \S*\?delete': 's3:DeleteObject', r'(PUT|POST) /': 's3:PutObject'}
# The failures of a store that is overloaded or unreachable.
OUTAGE = (r'\[(5\d\d|408|429)\] |failed with (5\d\d|408|429)|unable to (get address|connect to \')|timeout (connecting|after)|'
          r'unexpected (eof while reading line|EOF reading HTTP)|TLS (syscall )?error|RequestTimeout')
# Those of the connection to a member look alike, and have its port or its protocol.
OF_MEMBER = r':8432\b|remote-\d|unable to find (primary|standby)'


class InfoFile(NamedTuple):
    stored: str
    decrypted: str


def message(done: subprocess.CompletedProcess) -> str:
    text = done.stderr[max(0, done.stderr.find('ERROR:')):]
    return printable(text) or 'pgbackrest ended with code %d' % done.returncode


def is_outage(output: str) -> bool:
    return bool(re.search(OUTAGE, output)) and not re.search(OF_MEMBER, output)


def printable(text: str) -> str:
    """Of the dump of a request, it keeps the error code, a denied action, and whether a token service answered."""
    code = re.findall(r'(?:<Code>|"(?:error|reason)": ?")([A-Za-z_]+)[<"]', text)[:1]
    action = re.findall(r'\bkms:[A-Z]\w+|\bstorage\.objects\.\w+', text)[:1]
    origin = ['from STS'] if 'Action=AssumeRoleWithWebIdentity' in text else []
    origin += ['from EKS'] if 'GET /v1/credentials' in text else []
    if code == ['AccessDenied'] and not (action or origin):
        action = [name for request, name in ACTIONS.items() if re.search('(?m)^ *(%s)' % request, text)][:1]
    return ' '.join([*re.split(DETAILS, text)[0].split(), *code, *action, *origin])


def with_advice(text: str, prop: str) -> str:
    advice = next((advice % prop for pattern, advice in ADVICE.items() if re.search(pattern, text)), None)
    return '%s: %s' % (text.rstrip(':'), advice) if advice else text


def info_problem(prop: str, location: dict, files: dict[str, InfoFile]) -> Optional[str]:
    """Returns why a stanza with these info files can't be opened, or None."""
    if not files:
        return None
    path, has_passphrase = location['path'], 'passphraseFile' in location
    otherwise = ', or set another backup.path' if prop == 'backup' else ''
    is_encrypted = not any(file.stored.startswith(PLAIN) for file in files.values())
    if has_passphrase and not is_encrypted:
        return 'the path %s isn\'t encrypted: remove %s.passphrase%s' % (path, prop, otherwise)
    if is_encrypted and not has_passphrase:
        return 'the path %s is encrypted: set %s.passphrase%s' % (path, prop, otherwise)
    readable = {name.partition('.')[0] for name, file in files.items() if file.decrypted.startswith(PLAIN)}
    if not readable:
        return ('the path %s is encrypted with another passphrase: put that one into the Secret of %s.passphrase%s'
                % (path, prop, otherwise))
    lost = sorted({'archive', 'backup'} - readable)
    return ('%s.info and its copy in %s are missing or damaged: restore one of them from the versions of the bucket%s'
            % (lost[0], path, otherwise)) if lost else None
