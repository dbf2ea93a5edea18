"""Share groups beside consumer groups, the heartbeats of many groups, and a rolling restart of consumers."""
import statistics

from harness import tools
from harness.cluster import KAFKA, MILLRACE
from harness.load import Program
from harness.system import Failed
from harness.table import Row, Step, Table

SHARED_RECORDS, QUICK_SHARED_RECORDS, SHARE_ROUNDS = 300_000, 60_000, 5
IDLE_GROUPS, MEMBERS, CONNECTIONS = 5000, 4, 100
ROLLED_MEMBERS, QUICK_ROLLED_MEMBERS, ROLL_HEARTBEAT_MS = 50, 3, 300
ROLL_PROGRAM = tools.ROOT / "testing/acceptance/src/test/java/io/millrace/acceptance/client/RollProgram.java"
ROLL_SETTINGS = [f"group.consumer.min.heartbeat.interval.ms={ROLL_HEARTBEAT_MS}",
                 f"group.consumer.heartbeat.interval.ms={ROLL_HEARTBEAT_MS}"]
ROLL_CLIENT_SETTINGS = {
    "consumer": [],
    "classic": [f"client.heartbeat.interval.ms={ROLL_HEARTBEAT_MS}",
                "client.partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor"],
}
ROLL_DELAY = ("median; maximum delay of moved partitions; of the others, ms", "moved_p50_ms", "moved_max_ms",
              "stayed_p50_ms", "stayed_max_ms")


def share_groups(cluster):
    """With the client that Millrace ships, which is newer than that of Kafka's performance tools."""
    records = QUICK_SHARED_RECORDS if cluster.options.quick else SHARED_RECORDS
    with Program("ShareGroups", cluster.bootstrap, cluster.pids[0], records, cluster.options.count(SHARE_ROUNDS),
                 jars=tools.MILLRACE_JARS) as program:
        yield "read", program.result()


def heartbeats(protocol, interval_s):
    def measure(cluster):
        topic, options = cluster.create_topic(MEMBERS), cluster.options
        interval_ms = 1000 * options.seconds(interval_s)
        with Program("Heartbeats", cluster.bootstrap, topic, protocol, options.count(IDLE_GROUPS), interval_ms,
                     CONNECTIONS) as program:
            program.result()
            program.run(options.seconds(10))
            figures = program.measure(cluster, options.seconds(10))
        if figures["errors"]:
            raise Failed(f"{figures['errors']} of {figures['beats']} heartbeats were refused: {figures['first_error']}")
        yield f"beat_{protocol}", figures
    return measure


def rolling_restart(cluster):
    """Runs the program of the acceptance test, whose comment explains its output."""
    members = QUICK_ROLLED_MEMBERS if cluster.options.quick else ROLLED_MEMBERS
    for protocol, settings in ROLL_CLIENT_SETTINGS.items():
        printed = tools.output(*tools.java(
            ROLL_PROGRAM, f"bootstrap={cluster.bootstrap}", f"topic={cluster.create_topic(2 * members)}",
            f"partitions={2 * members}", f"group=roll-{protocol}", f"members={members}",
            f"client.group.protocol={protocol}", *settings, heap="1g"))
        lines = [line.split() for line in printed.splitlines() if line]
        figures = {"returned": sum(words[0] == "returned" for words in lines)}
        for event in ("moved", "stayed"):
            delays_ms = [int(words[-1]) for words in lines if words[0] == event]
            figures |= {f"{event}_p50_ms": statistics.median(delays_ms), f"{event}_max_ms": max(delays_ms)}
        yield f"roll_{protocol}", figures


TABLE = Table(
    "Groups",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], share_groups),
     Step([MILLRACE], heartbeats("consumer", interval_s=5)),
     Step([MILLRACE], heartbeats("classic", interval_s=3)),
     Step([MILLRACE], rolling_restart, settings=ROLL_SETTINGS)],
    [Row("share group of one member; of four", "read", "records/s", "share_1_rec_per_s", "share_4_rec_per_s"),
     Row("share group of one member", "read", "CPU s per million records", "share_1_cpu_s_per_Mrec"),
     Row("consumer group of one member; of four", "read", "records/s", "consumer_1_rec_per_s", "consumer_4_rec_per_s"),
     Row("heartbeats of 5,000 groups of four, consumer protocol; classic protocol", "beat_consumer beat_classic",
         "cores", "broker_cores"),
     Row("rolling restart of 50 consumers, consumer protocol", "roll_consumer", *ROLL_DELAY),
     Row("the same, classic protocol, cooperative-sticky", "roll_classic", *ROLL_DELAY)])
