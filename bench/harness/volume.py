"""XFS on a model of an ordinary cloud volume, which programs/volume.c keeps in memory."""
import contextlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from . import system, tools

LATENCY_US, OPERATIONS_PER_S, BYTES_PER_S, SIZE_BYTES = 1000, 3000, 125_000_000, 12 << 30
SECTOR_BYTES = 512


def is_available():
    return (os.geteuid() == 0 and shutil.which("mkfs.xfs")
            and all(map(os.path.exists, ("/dev/fuse", "/dev/loop-control", "/usr/include/fuse3"))))


@contextlib.contextmanager
def mounted():
    """Yields the root directory of a new file system."""
    tools.compile_c("volume", "-lfuse3", "-lm", "-pthread")
    with tempfile.TemporaryDirectory(dir=tools.SCRATCH) as work, contextlib.ExitStack() as cleanup:
        image, root = Path(work, "image"), Path(work, "root")
        image.touch()
        root.mkdir()
        # In its own session, so that Ctrl-C does not end it before XFS is unmounted.
        server = cleanup.enter_context(subprocess.Popen(
            tools.words(tools.SCRATCH / "volume", LATENCY_US, OPERATIONS_PER_S, BYTES_PER_S, SIZE_BYTES, image),
            start_new_session=True))
        cleanup.callback(server.terminate)
        system.until(lambda: image.stat().st_size, 10, "mounting the volume")
        device = tools.output("losetup", "--find", "--show", "--direct-io=on", image).strip()
        cleanup.callback(tools.output, "losetup", "--detach", device)
        tools.output("mkfs.xfs", "-q", "-K", device)
        tools.output("mount", device, root)
        cleanup.callback(tools.output, "umount", root)
        yield root


def written(directory):
    """Syncs the file system of `directory`. Returns the writes of its device so far, and their bytes."""
    tools.output("sync", "--file-system", directory)
    device = directory.stat().st_dev
    fields = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()
    writes, sectors, flushes = int(fields[4]), int(fields[6]), int(fields[15])
    return writes - flushes, sectors * SECTOR_BYTES
