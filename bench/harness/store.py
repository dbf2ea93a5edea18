"""An object store on loopback: MinIO, and a proxy that adds the latency of a distant store."""
import contextlib
import os
import shutil
import subprocess
from pathlib import Path

from . import system, tools
from .cluster import PORT
from .proxy import DelayingProxy
from .system import Failed, until

MINIO_PORT, PROXY_PORT = PORT + 205, PORT + 206
BUCKET, ACCESS_KEY_ID, SECRET = "records", "benchmark", "secret-of-the-benchmark"
# In memory by default: on the disk of the node, the syncs of MinIO would delay its commits.
DATA = Path(os.environ.get("BENCH_STORE_DIR", "/dev/shm")) / f"minio-{MINIO_PORT}"
METHODS = b"GET /", b"PUT /", b"DELETE /"


def settings(port):
    """Those of a node whose store is at `port`."""
    return [f"object.store.url=s3://{BUCKET}/cluster", f"object.store.endpoint=http://127.0.0.1:{port}",
            "object.store.region=us-east-1", f"object.store.access.key.id={ACCESS_KEY_ID}",
            f"object.store.secret.access.key={SECRET}"]


class Minio(contextlib.AbstractContextManager):
    """Entering it starts MinIO with an empty bucket; leaving it kills MinIO and deletes its data."""

    def __enter__(self):
        for program in ("minio", "curl"):
            if not shutil.which(program):
                raise Failed(f"{program} is not on the PATH; see bench/README.md")
        system.remove(DATA)
        DATA.mkdir()
        environment = dict(os.environ, HOME=str(DATA), MINIO_ROOT_USER=ACCESS_KEY_ID, MINIO_ROOT_PASSWORD=SECRET,
                           MINIO_UPDATE="off", MINIO_BROWSER="off", MINIO_CALLHOME_ENABLE="off")
        self.process = subprocess.Popen(
            tools.words("minio", "server", DATA / "objects", "--quiet", "--address", f"127.0.0.1:{MINIO_PORT}"),
            env=environment, stdout=subprocess.DEVNULL)
        try:
            until(self._create_bucket, 60, "the start of MinIO", every_s=0.2)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.kill()
        system.remove(DATA)

    def kill(self):
        self.process.kill()
        self.process.wait()

    @staticmethod
    def _create_bucket():
        return not subprocess.run(
            ["curl", "--silent", "--fail", "--noproxy", "*", "--request", "PUT", "--user", f"{ACCESS_KEY_ID}:{SECRET}",
             "--aws-sigv4", "aws:amz:us-east-1:s3", "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
             f"http://127.0.0.1:{MINIO_PORT}/{BUCKET}"], stdout=subprocess.DEVNULL).returncode


def delaying_proxy(delay_s):
    """The node sends a request only after the last response, so a request begins with the bytes of one read."""
    return DelayingProxy(PROXY_PORT, MINIO_PORT, delay_s, METHODS)
