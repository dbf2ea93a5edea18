"""librdkafka logs in in each way: librdkafka_login_client.py LOGINS CERTIFICATES DIRECTORY TOKEN_URL

ClientLoginsScenario describes arguments and output.
"""

import base64
import json
import ssl
import sys
import time
import urllib.request

from confluent_kafka import Producer

LOGINS, CERTIFICATES, DIRECTORY, TOKEN_URL = sys.argv[1:]


def fetch_token(_):
    """What the provider issues to an application that shows its id and secret, and when it expires."""
    secret = base64.b64encode(b"orders-app:orders-app").decode()
    request = urllib.request.Request(
        TOKEN_URL, b"grant_type=client_credentials", {"Authorization": f"Basic {secret}"}
    )
    with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=f"{DIRECTORY}/ca.pem")) as response:
        token = json.load(response)
    return token["access_token"], time.time() + token["expires_in"]


def password(user):
    return {"sasl.username": user, "sasl.password": f"{user}-secret"}


WAYS = {
    "SCRAM-SHA-256": password("ada"),
    "SCRAM-SHA-512": password("björn"),
    "PLAIN": password("alice"),
    "OAUTHBEARER": {"oauth_cb": fetch_token},
    "certificate": {
        "bootstrap.servers": CERTIFICATES,
        "security.protocol": "ssl",
        "ssl.certificate.location": f"{DIRECTORY}/client.pem",
        "ssl.key.location": f"{DIRECTORY}/client.pem",
    },
}


def use(way, settings):
    common = {
        "bootstrap.servers": LOGINS,
        "security.protocol": "sasl_ssl",
        "ssl.ca.location": f"{DIRECTORY}/ca.pem",
    }
    if way != "certificate":
        common["sasl.mechanism"] = way
    producer = Producer({**common, **settings})
    producer.poll(0)  # fetches the token
    topics = sorted(producer.list_topics(timeout=30).topics)
    producer.produce(topics[0], way)
    if producer.flush(30):
        raise RuntimeError(f"{way}: the record is not acknowledged")
    print(way, *topics, flush=True)


for name, login in WAYS.items():
    use(name, login)
