"""Deprecated: use diagnosis.py."""
from ..controller import diagnosis

listed = diagnosis.listed
of_member = diagnosis.member_problem
of_pod = diagnosis.pod_problem
silent = diagnosis.unreachable
to_start = diagnosis.start_advice
