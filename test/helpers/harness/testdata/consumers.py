"""Runs librdkafka consumers as threads. See ProcessHost in host.go for the protocol."""

import os
import sys
import threading
import time
import traceback

from confluent_kafka import Consumer, KafkaException

BATCH = 10


class Member(threading.Thread):
    def __init__(self, group, mode, topic, first, rate, *settings):
        super().__init__(daemon=True)
        self.group = group
        self.manual_commit = mode == "manual-commit"
        self.topic = topic
        self.next = int(first)
        self.rate = int(rate)
        self.config = dict(setting.split("=", 1) for setting in settings)
        self.stopped = False

    def run(self):
        consumer = Consumer(self.config)
        consumer.subscribe([self.topic])
        while not self.stopped:
            message = consumer.poll(1)
            if message is None:
                continue
            if message.error():
                raise KafkaException(message.error())
            self.process(message.value())
            if self.manual_commit:
                consumer.commit(message, asynchronous=False)
        consumer.close()

    def process(self, value):
        sequence = int.from_bytes(value[:8], "big")
        if sequence > self.next:
            # One write, so that the lines of two threads do not mix.
            os.write(1, f"gap {self.group} {self.next} {sequence} {int(time.time() * 1000)}\n".encode())
        self.next = max(self.next, sequence + 1)
        limit = self.rate
        if limit > 0 and self.next % BATCH == 0:
            time.sleep(BATCH / limit)


def fail(error):
    traceback.print_exception(error.exc_value)
    os._exit(1)


def main():
    threading.excepthook = fail
    members = {}
    for line in sys.stdin:
        match line.split():
            case ["start", group, *arguments]:
                members[group] = Member(group, *arguments)
                members[group].start()
            case ["rate", group, rate]:
                members[group].rate = int(rate)
            case ["stop", group]:
                members.pop(group).stopped = True
            case _:
                raise ValueError(line)


if __name__ == "__main__":
    main()
