"""Reports what an image lacks in one sentence: a container in its termination message, and the controller in the report `why`."""
import contextlib
import shutil
import sys
from pathlib import Path
from typing import Iterable, List, Optional

# Also in interpreter.ts, and in RabbitMQ's start.sh.
PREFIX = 'the image lacks '
TERMINATION_LOG = '/dev/termination-log'


def missing(programs: Iterable[str]) -> List[str]:
    """Returns the names and paths that aren't executable programs."""
    return [program for program in programs if shutil.which(program) is None]


def message(lacking: List[str]) -> Optional[str]:
    return '%s%s: use the default image, or add this to yours' % (PREFIX, ', '.join(lacking)) if lacking else None


def exit_if(lacking: List[str]) -> None:
    """Ends the container if its image lacks something. Call it before the volume is touched."""
    reason = message(lacking)
    if reason:
        with contextlib.suppress(OSError):
            Path(TERMINATION_LOG).write_text(reason, encoding='utf-8')
        sys.exit(reason)


def reported_by(container: dict) -> Optional[str]:
    """Returns the sentence in the status of a container. The kubelet moves it between two fields with each restart."""
    messages = (container.get(state, {}).get('terminated', {}).get('message', '') for state in ('state', 'lastState'))
    return None if container.get('ready') else next((one.strip() for one in messages if one.startswith(PREFIX)), None)
