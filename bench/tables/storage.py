"""A node with an object store, which is MinIO on the same machine: its start, uploads, cold reads, and moves."""
import functools
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from harness import load, store, system, tools
from harness.cluster import Target, partitions_by_leader
from harness.system import CpuWindow, Failed, until
from harness.table import ACK_LATENCY, THROUGHPUT, Row, Step, Table

from .startup import FIRST_RECORD, start_and_restart

NO_STORE, MINIO = Target("No store", "target"), Target("MinIO", "target")
SEGMENT_BYTES = 128 << 20
UPLOADED_GB, BACKGROUND_GB, MOVED_GB = 2, 12, 10  # each is several times the node's cache
DELAY_S = 0.05
READ_S, WARM_UP_S, RATE = 8, 12, 2000
UPLOAD_LIMIT_S = 900
FEW_OBJECTS, MANY_OBJECTS, FOLDER = 1000, 1_000_000, tools.SCRATCH / "many-objects"
UPLOADED = "millrace_object_store_uploaded_bytes_total"
PUTS, GETS = (f'millrace_object_store_requests_total{{operation="{name}"}}' for name in ("put", "get"))


class StoreStep(Step):
    """Starts MinIO and the proxy around the cluster. Measurements get MinIO as their second argument."""

    def __init__(self, *measurements, port=store.MINIO_PORT, **arguments):
        self.minio = store.Minio()
        super().__init__([MINIO], *(functools.partial(one, minio=self.minio) for one in measurements),
                         settings=[*store.settings(port), "cluster.balance=false"], **arguments)

    def _measure(self, options, target, results):
        with self.minio, store.delaying_proxy(DELAY_S):
            super()._measure(options, target, results)


def starts(cluster, minio):
    yield from start_and_restart(cluster)
    require_store(cluster)
    cluster.end(0, signal.SIGTERM)
    minio.kill()
    load.wait_until_quiet(cluster)
    yield "down", {"first_ack_s": cluster.start("--keep")}


def transfers(cluster, minio):
    topic = Backlog(cluster, UPLOADED_GB)
    window, minio_cpu_s = CpuWindow(cluster.pids, [minio.process.pid]), system.cpu_s([minio.process.pid])
    puts = cluster.metric(PUTS)
    topic.start_upload()
    gigabytes = topic.await_upload() / 1e9
    figures = window.close()
    yield "upload", figures | {
        "MB_per_s": gigabytes * 1000 / figures["wall_s"], "cpu_s_per_GB": figures["broker_cpu_s"] / gigabytes,
        "minio_cpu_s_per_GB": (system.cpu_s([minio.process.pid]) - minio_cpu_s) / gigabytes,
        "requests_per_GB": (cluster.metric(PUTS) - puts) / gigabytes}
    topic.drop_local_segments()
    yield "read", cold_read(cluster, topic)
    yield from latencies(cluster, topic)


def latencies(cluster, tiered):
    tail = cluster.create_topic(12, {"remote.storage.enable": "false"})

    def produce(seconds=load.LATENCY_SECONDS):
        figures = load.paced(cluster, tail, conns=2, rate=RATE, seconds=seconds)
        del figures["other_cores"]  # would count MinIO and the reader
        return figures

    produce(WARM_UP_S)
    system.wait_for_page_reporting()
    load.wait_until_quiet(cluster)
    yield "alone", produce()
    with ThreadPoolExecutor() as threads:
        reader = threads.submit(load.fetch, cluster, tiered.name, conns=1, seconds=load.LATENCY_SECONDS + 2)
        yield "reading", produce() | {"background_MB_per_s": reader.result()["MB_per_s"]}
    backlog = Backlog(cluster, BACKGROUND_GB)
    backlog.start_upload()
    figures = produce()
    if backlog.uploaded_bytes() >= backlog.closed_bytes and not cluster.options.quick:
        raise Failed("the upload has ended before the producer: raise BACKGROUND_GB")
    yield "uploading", figures | {"background_MB_per_s": backlog.uploaded_bytes() / 1e6 / figures["wall_s"]}
    backlog.await_upload()


def distant_reads(cluster, minio):
    topic = Backlog(cluster, UPLOADED_GB)
    topic.start_upload()
    topic.await_upload()
    topic.drop_local_segments()
    cluster.end(0, signal.SIGTERM)  # empties the caches of records and manifests
    cluster.start("--keep")
    require_store(cluster)
    load.wait_until_quiet(cluster)
    with cluster.connect() as connection:
        began = time.monotonic()
        until(lambda: connection.fetch(topic.name, {0: topic.records // 2}).get(0), 60, "a record", every_s=0.005)
        yield "first", {"ms": (time.monotonic() - began) * 1000}
    yield "distant", cold_read(cluster, topic)


def cold_read(cluster, topic):
    """One consumer of one partition."""
    load.wait_until_quiet(cluster)
    gets = cluster.metric(GETS)
    figures = load.fetch(cluster, topic.name, conns=1, seconds=READ_S)
    del figures["other_cores"]  # would count MinIO
    return figures | {"requests_per_GB": (cluster.metric(GETS) - gets) / figures["value_bytes"] * 1e9}


def move(cluster, minio):
    """From the request until the only replica is on another node, which leads. The old node has all records."""
    topic = Backlog(cluster, MOVED_GB)
    topic.start_upload()
    topic.await_upload()
    load.wait_until_quiet(cluster)
    metadata = cluster.metadata(topic.name)
    target = min(set(metadata.brokers) - {metadata.partitions[0].leader})
    began = time.monotonic()
    with cluster.connect() as connection:
        if error := connection.reassign(topic.name, 0, target):
            raise Failed(f"moving a partition: error {error}")
    until(lambda: cluster.metadata(topic.name).partitions[0] == (target, [target]), UPLOAD_LIMIT_S, "the move")
    yield "move", {"s": time.monotonic() - began}


def many_objects(cluster):
    """Restores a partition whose manifest lists so many objects, and reads from all over it."""
    for name, count in (("few", FEW_OBJECTS), ("many", cluster.options.count(MANY_OBJECTS))):
        program = functools.partial(tools.java, tools.PROGRAMS / "ManyObjects.java", jars=tools.MILLRACE_JARS)
        cluster.end(0, signal.SIGTERM)
        system.remove(FOLDER)
        tools.output(*program("write", FOLDER, count))
        restore(cluster)
        load.wait_until_quiet(cluster)
        first_ack_s = cluster.start("--keep")
        tools.output(*program("read", cluster.addresses[0], count))
        total = tools.output(tools.jdk_tool("jcmd"), cluster.pids[0], "GC.class_histogram").split()[-1]
        yield name, {"first_ack_s": first_ack_s, "heap_mb": int(total) / 1e6}
    system.remove(FOLDER)


def restore(cluster):
    """Replaces the data of a node that is not running."""
    system.remove(cluster.state / "data")
    command = tools.words(tools.LAUNCHER, "start", "--data", cluster.state / "data", "--listen",
                          cluster.addresses[0], "--http", "127.0.0.1:0", "--restore-from", FOLDER.as_uri())
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as node:
        is_ready = any("is ready" in line for line in node.stdout)
        node.terminate()
    if not is_ready:
        raise Failed("the restore")


def require_store(cluster):
    until(lambda: cluster.metric("millrace_object_store_usable"), 60, "the check of the store", every_s=0.2)


class Backlog:
    """A partition with one replica, whose records are not uploaded yet."""

    def __init__(self, cluster, gigabytes):
        system.require_disk_space(2 * cluster.options.count(gigabytes))
        require_store(cluster)
        self.cluster, self.segment_bytes = cluster, cluster.options.count(SEGMENT_BYTES)
        self.name = cluster.create_topic(1, {"segment.bytes": self.segment_bytes, "remote.log.copy.disable": "true",
                                             "min.insync.replicas": 1}, replicas=1)
        self.records = int(load.fill(cluster, self.name, gigabytes)["records"])
        self.closed_bytes = sum(segment.stat().st_size for segment in self._segments()[:-1])
        [address] = partitions_by_leader(cluster.metadata(self.name))
        self.leader = cluster.addresses.index(address)
        load.wait_until_quiet(cluster)

    def start_upload(self):
        self.before_bytes = self.cluster.metric(UPLOADED, self.leader)
        self._set("remote.log.copy.disable", "false")

    def uploaded_bytes(self):
        return self.cluster.metric(UPLOADED, self.leader) - self.before_bytes

    def await_upload(self):
        """Returns the size of the closed segments, when they are in the store."""
        until(lambda: self.uploaded_bytes() >= self.closed_bytes, UPLOAD_LIMIT_S, "the upload", every_s=0.25)
        return self.closed_bytes

    def drop_local_segments(self):
        self._set("local.retention.bytes", "0")
        until(lambda: len(self._segments()) == 1, 120, "the deletion of local segments", every_s=0.2)

    def _segments(self):
        return sorted(path for directory in self.cluster.partition_directories(self.name)
                      for path in directory.glob("*.log"))

    def _set(self, name, value):
        with self.cluster.connect() as connection:
            error, message = connection.set_topic_setting(self.name, name, value)
        if error:
            raise Failed(f"setting {name}: error {error} {message}")


BESIDE = "p50; p99 to the acknowledgement, ms; MB/s of that", "ack_p50_ms", "ack_p99_ms", "background_MB_per_s"

TABLE = Table(
    "Object storage",
    [NO_STORE.column, MINIO.column],
    [Step([NO_STORE], start_and_restart),
     StoreStep(starts),
     StoreStep(transfers, warm=True),
     StoreStep(distant_reads, port=store.PROXY_PORT),
     StoreStep(move, nodes=3),
     Step([MINIO], many_objects, settings=[f"object.store.url={FOLDER.as_uri()}"])],
    [Row("start on existing data", "existing", *FIRST_RECORD),
     Row("the same while the store is down", "down", *FIRST_RECORD),
     Row("start on an empty data directory", "empty", *FIRST_RECORD),
     Row("idle node", "empty", "resident MB", "rss_mb"),
     Row("upload of one partition", "upload", "MB/s; CPU s per GB; the same of MinIO",
         "MB_per_s", "cpu_s_per_GB", "minio_cpu_s_per_GB"),
     Row("cold read of one partition", "read", *THROUGHPUT),
     Row("the same with 50 ms added to each request", "distant", *THROUGHPUT),
     Row("its first record after a restart", "first", "ms", "ms"),
     Row("a producer of 2,000 records a second", "alone", *ACK_LATENCY),
     Row("the same during an upload", "uploading", *BESIDE),
     Row("the same during a cold read", "reading", *BESIDE),
     Row("requests", "upload read", "PUTs per GB uploaded; GETs per GB read", "requests_per_GB"),
     Row("moving a partition of 10 GB", "move", "s", "s"),
     Row("start with a thousand; a million objects, in a folder", "few many", *FIRST_RECORD),
     Row("the same after reads from all over them", "few many", "live heap, MB", "heap_mb")])
