"""GTID sets in the server's format: `uuid:1-5:7, uuid:tag:3`. @see https://dev.mysql.com/doc/refman/9.7/en/replication-gtids-concepts.html

They are compared here instead of by GTID_SUBSET, so that decisions are pure functions.
"""
Intervals = list[tuple[int, int]]
Parsed = dict[tuple[str, str], Intervals]


def parse(text: str) -> Parsed:
    """Returns the intervals of each source, which is a UUID and a tag."""
    found: Parsed = {}
    for part in text.replace('\n', '').replace(' ', '').split(','):
        uuid, *rest = part.split(':')
        tag = ''
        for word in rest:
            if word[0].isdigit():
                first, _, last = word.partition('-')
                found.setdefault((uuid.lower(), tag), []).append((int(first), int(last or first)))
            else:
                tag = word.lower()
    return {source: merged(intervals) for source, intervals in found.items()}


def largest_source(text: str) -> str:
    """Returns the UUID with the most transactions. Those of a group have its name."""
    found = parse(text)
    return max(found, key=lambda source: sum(last - first + 1 for first, last in found[source]))[0]


def merged(intervals: Intervals) -> Intervals:
    joined: Intervals = []
    for first, last in sorted(intervals):
        if joined and first <= joined[-1][1] + 1:
            joined[-1] = (joined[-1][0], max(joined[-1][1], last))
        else:
            joined.append((first, last))
    return joined


def union(*texts: str) -> str:
    return ','.join(text for text in texts if text)


def compact(*texts: str) -> str:
    """Returns the union, with adjacent intervals joined."""
    return ','.join(':'.join([*filter(None, source), *('%d-%d' % interval for interval in intervals)])
                    for source, intervals in sorted(parse(union(*texts)).items()))


def contains(big: str, small: str) -> bool:
    """Returns whether `small` is a subset of `big`."""
    return includes(parse(big), small)


def includes(parsed: Parsed, small: str) -> bool:
    return all(any(first <= start and end <= last for first, last in parsed.get(source, []))
               for source, intervals in parse(small).items() for start, end in intervals)
