"""Lists the topics with each FILE. FILE.error gets the error, or stays empty."""

import sys
import time

from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient


def read(path):
    """librdkafka has no file reader. Its programs take one trimmed key=value per line."""
    with open(path, encoding="utf-8") as file:
        lines = [line.strip() for line in file]
    return dict(line.split("=", 1) for line in lines if line and not line.startswith("#"))


def login(config):
    errors = []
    config["client.id"] = "real-" + config["client.id"]
    try:
        client = AdminClient({**config, "error_cb": errors.append})
    except KafkaException as error:
        return str(error)
    deadline = time.monotonic() + 30
    while not errors and time.monotonic() < deadline:
        try:
            client.list_topics(timeout=0.5)
            return ""
        except KafkaException:
            client.poll(0)  # delivers the reason to error_cb
    return "; ".join(error.str() for error in errors) or "timed out"


for path in sys.argv[1:]:
    with open(path + ".error", "w", encoding="utf-8") as out:
        out.write(login(read(path)))
