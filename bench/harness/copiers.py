"""The two ways to copy topics between clusters. A copier copies every topic `load*`, from its creation on."""
import contextlib
import signal
import subprocess

from . import tools

LINK = "bench"


class Link(contextlib.AbstractContextManager):
    column = "Link"
    pids = []

    def __init__(self, source, destination):
        self.destination = destination
        self.command("create", "--from", source.bootstrap, "--topics", "load*")

    def __exit__(self, *_):
        self.command("delete", "--yes")

    @contextlib.contextmanager
    def paused(self):
        self.command("pause")
        yield
        self.command("resume")

    def command(self, name, *arguments):
        return tools.output(tools.MILLRACE_JARS.parent / "bin/millrace", "link", name, LINK, *arguments,
                            "--bootstrap-server", self.destination.bootstrap)


class MirrorMaker(contextlib.AbstractContextManager):
    """A dedicated MirrorMaker 2, tuned for throughput: a task for each core, large batches, and socket buffers that
    the kernel sizes. It copies no offsets of groups."""
    column = "MirrorMaker 2"

    def __init__(self, source, destination):
        settings = {
            "clusters": "a,b", "a.bootstrap.servers": source.bootstrap, "b.bootstrap.servers": destination.bootstrap,
            "a->b.enabled": "true", "a->b.topics": "load.*", "tasks.max": 2, "refresh.topics.interval.seconds": 1,
            "replication.policy.class": "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
            "emit.heartbeats.enabled": "false", "emit.checkpoints.enabled": "false", "sync.topic.acls.enabled": "false",
            "b.producer.batch.size": 512 << 10, "b.producer.send.buffer.bytes": -1,
            "a.consumer.receive.buffer.bytes": -1, "a.consumer.max.poll.records": 2000,
            "b.session.timeout.ms": 120_000,  # longer than a pause
        } | {f"{topic}replication.factor": 1 for topic in (
            "", "checkpoints.topic.", "heartbeats.topic.", "offset-syncs.topic.", "offset.storage.", "status.storage.",
            "config.storage.")}
        file = destination.state / "mirror-maker.properties"
        file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        with open(destination.state / "mirror-maker.log", "w") as log:
            self.process = subprocess.Popen(tools.java("org.apache.kafka.connect.mirror.MirrorMaker", file, heap="1g"),
                                            stdout=log, stderr=log)
        self.pids = [self.process.pid]

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    @contextlib.contextmanager
    def paused(self):
        self.process.send_signal(signal.SIGSTOP)
        yield
        self.process.send_signal(signal.SIGCONT)
