"""What the library renders for each combination of an engine's props (render.ts)."""
from __future__ import annotations

import hashlib
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from simulation.loader import ROOT

HERE = Path(__file__).resolve().parent


class Variant:
    def __init__(self, rendered: dict, want_file: Path) -> None:
        self.props: dict[str, Any] = rendered['props']
        self.statefulset: dict = rendered['statefulSet']
        # a digest of the pod template
        self.template: str = rendered['template']
        self.services: list[str] = rendered['services']
        self.budget: dict | None = rendered.get('budget')
        # of the Roles of the `controller` and of a `member`
        self.rules: dict[str, list[dict]] = rendered['rules']
        self.env: dict[str, str] = {name: value for name, value in rendered['env'].items() if value is not None}
        # the entries of all ConfigMaps, except programs
        self.files: dict[str, str] = rendered['files']
        self.want_file = str(want_file)
        self.want: dict = json.loads(want_file.read_text())
        self.allowed: dict[tuple, bool] = {}


class Variants:
    def __init__(self, engine: str) -> None:
        folder = render(engine)
        rendered = json.loads((folder / 'variants.json').read_text())
        self.axes: dict[str, list] = rendered['axes']
        # an axis of all engines, which no fault changes
        self.when_scaled: list[str] = rendered['whenScaled']
        self.all = [Variant(one, folder / ('want-%d.json' % index)) for index, one in enumerate(rendered['variants'])]

    def with_props(self, props: dict[str, Any]) -> Variant:
        props = {'whenScaled': self.when_scaled[0], **props}
        return next(variant for variant in self.all if variant.props == props)


def render(engine: str) -> Path:
    """Returns the folder with the rendered variants. They are rendered again if a TypeScript source has changed."""
    folder = ROOT / '.ci' / 'work' / 'simulation' / engine
    sources = [*sorted((ROOT / 'lib').rglob('*.ts')), HERE / 'render.ts', HERE / 'models' / engine / 'variants.ts']
    digest, stamp = hashlib.sha256(b''.join(file.read_bytes() for file in sources)).hexdigest(), folder / 'sources'
    if not stamp.exists() or stamp.read_text() != digest:
        done = subprocess.run(['node', '-r', 'ts-node/register', str(HERE / 'render.ts'), engine, str(folder)], cwd=ROOT,
                              capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(done.stderr)
        stamp.write_text(digest)
    return folder
