"""Detects changes of a mounted Secret, such as a renewed certificate."""
import os

# The mount path of the certificates (server-tls.ts).
CERTIFICATES = '/etc/member-tls'


class Renewal:
    def __init__(self, folder=CERTIFICATES):
        self.folder, self.known = folder, version(folder)

    def on_change(self, act):
        """Calls `act` once for each change, and again the next time if it raises."""
        now = version(self.folder)
        if now is not None and now != self.known:
            act()
        self.known = now


def version(folder):
    """Returns the target of the link that the kubelet replaces after it has written all new files, or None if nothing is mounted."""
    try:
        return os.readlink(os.path.join(folder, '..data'))
    except OSError:
        return None
