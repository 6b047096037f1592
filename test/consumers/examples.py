"""Runs the Python examples that examples.mjs prints: each has to render the YAML of its TypeScript original."""
import difflib
import json
import sys

from cdk8s import Chart, Size
from cdk8s_patterns import DatabaseEngine, MemberStorage, PatternApp, PostgresVersion, ReplicatedDatabase, StatelessWebApp


def render(source):
    app = PatternApp()
    chart = Chart(app, 'shop', namespace='shop')
    engine = DatabaseEngine.postgresql(version=PostgresVersion.V17)
    orders = ReplicatedDatabase(chart, 'orders', engine=engine, storage=MemberStorage(size=Size.gibibytes(50)))
    api = StatelessWebApp(chart, 'api', image='ghcr.io/acme/api:1.4.2', port=8080)
    exec(source, {'chart': chart, 'orders': orders, 'api': api, 'print': lambda *_: None})
    return app.synth_yaml()


def problem_of(example):
    try:
        return '\n'.join(difflib.unified_diff(example['yaml'].splitlines(), render(example['python']).splitlines(), n=0))
    except Exception as error:
        return repr(error)


examples = json.load(sys.stdin)
failed = [f"{example['page']}: {problem[:500]}\n{example['python']}" for example in examples if (problem := problem_of(example))]
print(f'examples of the site: {len(examples) - len(failed)} of {len(examples)} render the same bytes in Python')
sys.exit('\n'.join(failed) or not examples)
