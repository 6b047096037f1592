"""Where the programs are. The tests import their package through the link `cdk8s_patterns` beside this file."""
import io
import os
import re

LIB = os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'lib')
PROGRAMS = os.path.join(LIB, 'programs')


class Messages(io.StringIO):
    """Takes the place of stdout, and keeps log lines without their time and level."""

    def getvalue(self) -> str:
        return re.sub(r'(?m)^\S+Z (INFO|WARNING|ERROR) ', '', super().getvalue())
