"""An object store on loopback: MinIO, and a proxy that adds the latency of a distant store."""
import contextlib
import os
import shutil
import socket
import subprocess
import threading
import time

from . import system, tools
from .cluster import PORT
from .system import Failed, until

MINIO_PORT, PROXY_PORT = PORT + 205, PORT + 206
BUCKET, ACCESS_KEY_ID, SECRET = "records", "benchmark", "secret-of-the-benchmark"
DATA = tools.SCRATCH / f"minio-{MINIO_PORT}"
METHODS = b"GET /", b"PUT /", b"DELETE /"
BUFFER_BYTES = 1 << 20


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


class DelayingProxy(contextlib.AbstractContextManager):
    """Forwards connections to MinIO, and holds each request back for `delay_s`."""

    def __init__(self, delay_s):
        self.delay_s = delay_s
        self.listener = socket.create_server(("127.0.0.1", PROXY_PORT))
        threading.Thread(target=self._accept, daemon=True).start()

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):  # the listener is closed
            while True:
                threading.Thread(target=self._serve, args=[self.listener.accept()[0]], daemon=True).start()

    def _serve(self, node):
        with (contextlib.suppress(OSError), node,  # the node sees the failure of its request
              socket.create_connection(("127.0.0.1", MINIO_PORT)) as minio):
            for connection in (node, minio):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            responses = threading.Thread(target=self._forward, args=[minio, node, 0], daemon=True)
            responses.start()
            self._forward(node, minio, self.delay_s)
            responses.join()

    @staticmethod
    def _forward(source, target, delay_s):
        """The node sends a request only after the last response, so a request begins with the bytes of one read."""
        buffer = bytearray(BUFFER_BYTES)
        with contextlib.suppress(OSError):
            while count := source.recv_into(buffer):
                if delay_s and buffer.startswith(METHODS, 0, count):
                    time.sleep(delay_s)
                target.sendall(memoryview(buffer)[:count])
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)
