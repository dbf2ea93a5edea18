"""A member of a share group with librdkafka's share consumer: librdkafka_share_worker.py BOOTSTRAP GROUP TOPIC

Prints each record with its delivery count. Releases those that begin with "busy", and rejects those that begin with
"bad". It calls the C library, because Debian's Python client does not know share groups.
"""

import ctypes
import sys
from ctypes import POINTER, byref, c_char_p, c_int, c_int16, c_int32, c_int64, c_size_t, c_void_p

ACCEPT, RELEASE, REJECT = 1, 2, 3


class Message(ctypes.Structure):
    _fields_ = [
        ("err", c_int),
        ("rkt", c_void_p),
        ("partition", c_int32),
        ("payload", c_void_p),
        ("len", c_size_t),
        ("key", c_void_p),
        ("key_len", c_size_t),
        ("offset", c_int64),
        ("_private", c_void_p),
    ]


LIBRARY = ctypes.CDLL("librdkafka.so.1")
RESULTS = {
    "rd_kafka_conf_new": c_void_p,
    "rd_kafka_share_consumer_new": c_void_p,
    "rd_kafka_topic_partition_list_new": c_void_p,
    "rd_kafka_share_poll": c_void_p,
    "rd_kafka_share_commit_sync": c_void_p,
    "rd_kafka_messages_count": c_size_t,
    "rd_kafka_messages_get": POINTER(Message),
    "rd_kafka_message_delivery_count": c_int16,
    "rd_kafka_error_string": c_char_p,
    "rd_kafka_err2str": c_char_p,
}


def call(name, *arguments):
    function = getattr(LIBRARY, "rd_kafka_" + name)
    function.restype = RESULTS.get("rd_kafka_" + name, c_int)
    return function(*arguments)


def check(code):
    if code:
        raise RuntimeError(call("err2str", code).decode())


def check_error(error):
    if error:
        raise RuntimeError(call("error_string", c_void_p(error)).decode())


def new_consumer(settings):
    reason = ctypes.create_string_buffer(512)
    conf = c_void_p(call("conf_new"))
    for name, value in settings.items():
        if call("conf_set", conf, name.encode(), value.encode(), reason, c_size_t(512)):
            raise RuntimeError(reason.value.decode())
    consumer = call("share_consumer_new", conf, reason, c_size_t(512))
    if not consumer:
        raise RuntimeError(reason.value.decode())
    return c_void_p(consumer)


def process(consumer, message):
    check(message.contents.err)
    job = ctypes.string_at(message.contents.payload, message.contents.len).decode()
    print(f"{job}, delivery {call('message_delivery_count', message)}", flush=True)
    result = RELEASE if job.startswith("busy") else REJECT if job.startswith("bad") else ACCEPT
    check(call("share_acknowledge_type", consumer, message, c_int(result)))


def main(bootstrap, group, topic):
    settings = {"bootstrap.servers": bootstrap, "group.id": group, "share.acknowledgement.mode": "explicit"}
    consumer = new_consumer(settings)
    topics = c_void_p(call("topic_partition_list_new", 1))
    call("topic_partition_list_add", topics, topic.encode(), c_int32(-1))
    check(call("share_subscribe", consumer, topics))
    while True:
        messages = c_void_p()
        check_error(call("share_poll", consumer, 1000, byref(messages)))
        for i in range(call("messages_count", messages)):
            process(consumer, call("messages_get", messages, c_size_t(i)))
        results = c_void_p()
        check_error(call("share_commit_sync", consumer, 10_000, byref(results)))
        call("messages_destroy", messages)


if __name__ == "__main__":
    main(*sys.argv[1:])
