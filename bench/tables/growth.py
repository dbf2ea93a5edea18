"""N beside 10 N of each kind of object that a node collects: its heap, operations, idle CPU time and start."""
import json
import os
import signal
import time

from harness import objects, system, tools
from harness.growth import LINEAR, Growth, GrowthTable, Kind, Operation, chunks, console_list, when_ready
from harness.protocol import batch, record
from harness.system import Failed, until

from . import storage

DAY_MS = 86_400_000


class Segments(Kind):
    name, label, count, heap_bytes = "segments", "closed segments of one partition", 500, 1000
    settings = ("partition.idle.ms=-1",)
    partitions = 1

    def prepare(self):
        # an index with room for one entry closes the segment
        self.topic = self.cluster.create_topic(
            self.partitions, {"index.interval.bytes": 0, "segment.index.bytes": 8, "retention.ms": -1})
        self.first_ms = self.time_ms = int(time.time() * 1000) + 1
        self.write(20)
        self.batches_per_segment = round(20 * self.partitions / self.closed_segments())

    def fill(self, _first, end):
        while (missing := end - self.closed_segments()) > 0:
            batches = -(-missing // self.partitions) * self.batches_per_segment
            for part in chunks(0, batches, 20):
                self.write(len(part))

    def closed_segments(self):
        return sum(sum(name.endswith(".log") for name in os.listdir(directory)) - 1
                   for directory in self.cluster.partition_directories(self.topic))

    def write(self, count):
        batches = [batch([record(0, None, b"x")], self.time_ms + i) for i in range(count)]
        objects.produce(self.connection, self.topic, batches, self.partitions)
        self.time_ms += count

    def look_up(self, repetition):
        age_ms = 1 + repetition * 7919 % (self.time_ms - self.first_ms)
        if objects.offset_at_time(self.connection, self.topic, self.time_ms - age_ms) < 0:
            raise Failed("a look-up by time finds nothing")

    def roll(self, _repetition):
        batches = [batch([record(0, None, b"x")], self.time_ms)] * self.batches_per_segment
        objects.produce(self.connection, self.topic, batches)

    operations = Operation("a look-up by time", look_up), Operation("a roll", roll, 25)


class ManySegments(Segments):
    name, label, count = "many_segments", "closed segments of 20 partitions", 10_000
    partitions, start_growth = 20, LINEAR  # a start lists the files


class Topics(Kind):
    name, label, count, heap_bytes = "topics", "topics with one partition", 1000, 12_000
    start_growth = LINEAR

    def fill(self, first, end):
        for part in chunks(first, end, 500):
            objects.create_topics(self.connection, [f"team.topic-{i}" for i in part])

    def create_and_delete(self, _repetition):
        objects.create_topics(self.connection, ["team.scratch"])
        if error := self.connection.delete_topic("team.scratch"):
            raise Failed(f"deleting a topic: error {error}")

    operations = (Operation("create and delete a topic", create_and_delete, 50),
                  console_list("/api/v1/topics?sizes=false", "topics"))


class Users(Kind):
    name, label, count, heap_bytes = "users", "users with two passwords and a quota", 5000, 1500
    is_in_metadata = True

    def fill(self, first, end):
        for part in chunks(first, end, 100):
            self.change([f"service-{i}" for i in part], remove=False)

    def change(self, users, remove):
        objects.set_passwords(self.connection, users, remove)
        objects.set_quotas(self.connection, users, remove)

    def create_and_delete(self, _repetition):
        for remove in (False, True):
            self.change(["scratch"], remove)

    operations = Operation("create and delete a user", create_and_delete, 50), console_list("/api/v1/users", "users")


class Acls(Kind):
    name, label, count, heap_bytes = "acls", "ACLs", 2000, 500
    settings = ("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found=true")
    is_in_metadata = True

    def fill(self, first, end):
        for part in chunks(first, end, 100):
            objects.add_acls(self.connection, [f"service-{i}" for i in part])

    def add(self, repetition):
        objects.add_acls(self.connection, [f"scratch-{repetition}"])

    def remove(self, repetition):
        objects.remove_acl(self.connection, f"scratch-{repetition}")

    operations = Operation("add an ACL", add), Operation("remove an ACL", remove), console_list("/api/v1/acls", "acls")


class Groups(Kind):
    name, label, count, heap_bytes = "groups", "abandoned groups with 12 offsets", 2000, 1500
    partitions = 12
    settling_s, idle_s = 25, 20  # the first rounds of the lag metrics create their series

    def prepare(self):
        self.topic = self.cluster.create_topic(self.partitions)
        until(lambda: self.connection.coordinator("any") is not None, 60, "a coordinator")

    def fill(self, first, end):
        for part in chunks(first, end, 100):
            when_ready(lambda part=part: self.create([f"script-{i}" for i in part]))

    def create(self, groups):
        objects.commit(self.connection, groups, self.topic, self.partitions, 1)

    def create_and_delete(self, _repetition):
        self.create(["scratch"])
        objects.delete_group(self.connection, "scratch")

    operations = (Operation("create and delete a group", create_and_delete),
                  console_list("/api/v1/consumer-groups", "groups"),
                  Operation("GET /metrics", lambda kind, _: kind.request("GET", "/metrics"), 3, LINEAR))


class ShareGroups(Groups):
    name, label, count, heap_bytes = "share_groups", "abandoned share groups with 5 partitions", 200, 8000
    partitions = 5  # each with a state and a lag series
    idle_s = 60  # in which 1,000 queues are counted once
    idle_us = 25

    def create(self, groups):
        objects.start_share_groups(self.connection, groups, self.topic, self.partitions)

    operations = Groups.operations[:1]


class TransactionalIds(Kind):
    name, label, count, heap_bytes = "transactional_ids", "transactional ids", 2000, 500

    def prepare(self):
        self.topic = self.cluster.create_topic(1)
        when_ready(lambda: objects.find_transaction_coordinator(self.connection))

    def fill(self, first, end):
        for part in chunks(first, end, 100):
            when_ready(lambda part=part: objects.init_producers(self.connection, [f"job-{i}" for i in part]))

    def transaction(self, _repetition):
        producers = objects.init_producers(self.connection, ["running"])
        objects.run_transactions(self.connection, producers, self.topic, 0, commits=True)

    operations = (Operation("a producer with one transaction", transaction, 50),)


class AbortedTransactions(TransactionalIds):
    name, label, count, heap_bytes = "aborted_transactions", "aborted transactions of one partition", 2000, 100

    def fill(self, first, end):
        names = [f"job-{i}" for i in range(min(100, end - first))]
        producers = when_ready(lambda: objects.init_producers(self.connection, names))
        for sequence, part in enumerate(chunks(first, end, len(names))):
            active = {name: producers[name] for name in names[:len(part)]}
            objects.run_transactions(self.connection, active, self.topic, sequence, commits=False)

    def read(self, repetition):
        offset = repetition * 7919 % (2 * self.size)  # a record and a marker for each
        if objects.first_offset_from(self.connection, self.topic, offset, committed=True) is None:
            raise Failed("a fetch returns nothing")

    operations = (*TransactionalIds.operations, Operation("a fetch with read_committed", read))


class DelayedRecords(Kind):
    name, label, count, heap_bytes = "delayed_records", "records that wait for a month", 20_000, 100
    start_growth = LINEAR  # a start reads when they are due

    def prepare(self):
        self.topic = self.cluster.create_topic(1, {"delivery.delay": "on"})

    def fill(self, first, end):
        for part in chunks(first, end, 1000):
            self.write([b"open-%d" % i for i in part], b"x" * 100, [(b"deliver-after", b"30d")])

    def write(self, keys, value, headers):
        records = batch([record(index, key, value, headers) for index, key in enumerate(keys)])
        when_ready(lambda: objects.produce(self.connection, self.topic, [records]))

    def delay(self, repetition):
        self.write([b"new-%d" % repetition], b"x" * 100, [(b"deliver-after", b"30d")])

    def cancel(self, repetition):
        """Pauses, so that the work which the cancellations cause in the background counts."""
        keys = [b"paid-%d-%d-%d" % (self.size, repetition, i) for i in range(1000)]
        self.write(keys, b"", [(b"deliver-cancel", b"1")])
        time.sleep(0.1)

    operations = Operation("delay a record", delay), Operation("1,000 cancellations", cancel, 25)


class Schemas(Kind):
    name, label, count, heap_bytes, heap = "schemas", "Avro schemas, each in a subject", 2000, 4000, "1g"
    start_growth = LINEAR

    @staticmethod
    def schema(name):
        fields = [{"name": field, "type": "string"} for field in ("id", "status", "country")]
        return json.dumps({"type": "record", "name": name, "fields": fields}, separators=(",", ":"))

    def prepare(self):
        self.register(0)  # creates the topic

    def fill(self, first, end):
        """Writes to the registry's topic, as another registry would. Its ids are above all that were assigned."""
        def registration(index, i):
            version = {"subject": f"team{i}-value", "version": 1}
            value = version | {"id": 1000 * end + i, "schema": self.schema(f"Event{i}"), "deleted": False}
            key = {"keytype": "SCHEMA"} | version | {"magic": 1}
            return record(index, json.dumps(key).encode(), json.dumps(value).encode())

        for part in chunks(first, end, 500):
            objects.produce(self.connection, "_schemas", [batch([registration(*pair) for pair in enumerate(part)])])
        self.request("POST", f"/subjects/filled{end}-value/versions", {"schema": self.schema(f"Filled{end}")})

    def register(self, repetition):
        name = f"New{self.size}x{repetition}"
        self.request("POST", f"/subjects/{name}-value/versions", {"schema": self.schema(name)})

    def look_up(self, repetition):
        self.request("GET", f"/subjects/team{repetition * 7919 % self.size}-value/versions/latest")

    operations = (Operation("register a schema", register, 50), Operation("read a schema", look_up),
                  console_list("/subjects"))


class CompactedKeys(Kind):
    name, label, count = "compacted_keys", "keys of a compacted partition", 300_000
    settings = ("log.cleaner.backoff.ms=500",)
    keys_per_batch = 1000

    def prepare(self):
        self.topic = "table"
        error, message = self.connection.create_topic(self.topic, 1, 1, {"cleanup.policy": "compact"})
        if error:
            raise Failed(f"creating a topic: error {error} {message}")
        self.template = [record(i, b"@@@@%03d" % i, b"v") for i in range(self.keys_per_batch)]
        self.replaced_offset = self.write(0)

    def write(self, number):
        """The keys of a batch begin with its number."""
        prefix = b"%04d" % number
        records = batch([each.replace(b"@@@@", prefix) for each in self.template])
        return when_ready(lambda: objects.produce(self.connection, self.topic, [records]))[0]

    def fill(self, first, end):
        for number in range(first // self.keys_per_batch, end // self.keys_per_batch):
            self.write(number)
        self.compact(0)

    def compact(self, _repetition):
        """Writes the first keys again, and waits until their previous batch is gone."""
        previous, self.replaced_offset = self.replaced_offset, self.write(0)
        self.connection.set_topic_setting(self.topic, "max.compaction.lag.ms", "1")
        until(lambda: (objects.first_offset_from(self.connection, self.topic, previous) or 0) > previous, 120,
              "the compaction", every_s=0.2)
        self.connection.set_topic_setting(self.topic, "max.compaction.lag.ms", str(DAY_MS))

    def write_key(self, repetition):
        objects.produce(self.connection, self.topic, [batch([record(0, b"new-%d" % repetition, b"v")])])

    operations = Operation("write a key", write_key), Operation("a compaction", compact, 1, LINEAR)


class StoredObjects(Kind):
    """An upload every five minutes makes 105,000 objects in a year. See programs/ManyObjects.java."""
    name, label, count, heap_bytes = "stored_objects", "objects of one partition in the store", 10_500, 10
    settings = (f"object.store.url={storage.FOLDER.as_uri()}",)
    existing_every, records_per_object = 1000, 32

    def fill(self, _first, end):
        self.disconnect()
        self.cluster.end(0, signal.SIGTERM)
        system.remove(storage.FOLDER)
        tools.output(*tools.java(tools.PROGRAMS / "ManyObjects.java", "write", storage.FOLDER, end,
                                 jars=tools.MILLRACE_JARS))
        storage.restore(self.cluster)
        self.cluster.start("--keep")
        self.connect()

    def clean_up(self):
        system.remove(storage.FOLDER)

    def read(self, repetition):
        existing = range(0, self.size, self.existing_every)
        offset = existing[repetition % len(existing)] * self.records_per_object + repetition % self.records_per_object
        until(lambda: objects.first_offset_from(self.connection, "history", offset) == offset, 60, "an old record")

    operations = (Operation("read an old record", read),)


TABLE = GrowthTable(
    "N beside 10 N",
    None,
    [Growth(kind) for kind in (Segments, Topics, Users, Acls, Groups, ShareGroups, TransactionalIds,
                               AbortedTransactions, DelayedRecords, Schemas, CompactedKeys, StoredObjects,
                               ManySegments)],
    [])
