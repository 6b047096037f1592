"""Log lines with time and level. Importing `logging` would delay each hook."""
import time


def write(level: str, message: str) -> None:
    now = time.time()
    seconds = time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(now))
    # one write, so that the lines of threads don't mix
    print('%s.%03dZ %s %s\n' % (seconds, now % 1 * 1000, level, message), end='', flush=True)


def info(message: str) -> None:
    write('INFO', message)


def warning(message: str) -> None:
    write('WARNING', message)


def error(message: str) -> None:
    write('ERROR', message)
