"""Merges archives in the format of `docker save` into one that has each layer once: merge_images.py OUTPUT ARCHIVE…

containerd reads and hashes every layer of an archive, also one that it already has.
"""
import io
import json
import sys
import tarfile
from typing import Any

MANIFEST = 'manifest.json'
BUFFER_BYTES = 1 << 20


def read_json(archive: tarfile.TarFile, name: str) -> Any:
    file = archive.extractfile(name)
    assert file is not None, name + ' is no file'
    return json.load(file)


def copy_image(image: dict[str, Any], source: tarfile.TarFile, target: tarfile.TarFile) -> dict[str, Any]:
    """Copies the files that the target lacks, and returns the image with their new names. A layer is named by its digest."""
    layers = [digest.replace(':', '-') for digest in read_json(source, image['Config'])['rootfs']['diff_ids']]
    for name, new_name in [(image['Config'], image['Config']), *zip(image['Layers'], layers)]:
        if new_name not in target.getnames():
            entry = tarfile.TarInfo(new_name)
            entry.size = source.getmember(name).size
            target.addfile(entry, source.extractfile(name))
    return {**image, 'Layers': layers}


def main(output: str, *archives: str) -> None:
    images = []
    with tarfile.TarFile(output, 'w', copybufsize=BUFFER_BYTES) as target:
        for path in archives:
            with tarfile.open(path) as source:
                images += [copy_image(image, source, target) for image in read_json(source, MANIFEST)]
        manifest = json.dumps(images).encode()
        entry = tarfile.TarInfo(MANIFEST)
        entry.size = len(manifest)
        target.addfile(entry, io.BytesIO(manifest))


if __name__ == '__main__':
    main(*sys.argv[1:])
