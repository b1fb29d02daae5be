"""Runs one librdkafka consumer until its standard input ends, and prints "record TOPIC PARTITION OFFSET" for each record."""

import argparse
import sys
import threading

from confluent_kafka import Consumer, KafkaException, TopicPartition


def parse_arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE")
    parser.add_argument("--assign", type=int, metavar="PARTITION", help="read this partition, and join no group")
    parser.add_argument("--stuck-after", type=int, metavar="RECORDS", help="then commit once, and stay in the group without reading")
    parser.add_argument("topics", nargs="+")
    return parser.parse_args()


def main():
    arguments = parse_arguments()
    config = dict(setting.split("=", 1) for setting in arguments.set)
    if arguments.stuck_after is not None:
        config["enable.auto.commit"] = False  # It would commit again when it closes.
    consumer = Consumer(config)
    received = 0

    def on_assign(_, partitions):
        if received == arguments.stuck_after:
            consumer.assign(partitions)
            consumer.pause(partitions)

    if arguments.assign is None:
        consumer.subscribe(arguments.topics, on_assign=on_assign)
    else:
        consumer.assign([TopicPartition(topic, arguments.assign) for topic in arguments.topics])

    reading_input = threading.Thread(target=sys.stdin.read, daemon=True)
    reading_input.start()
    while reading_input.is_alive():
        message = consumer.poll(0.3)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        print("record", message.topic(), message.partition(), message.offset(), flush=True)
        received += 1
        if received == arguments.stuck_after:
            consumer.commit(asynchronous=False)
            consumer.pause(consumer.assignment())
    consumer.close()


if __name__ == "__main__":
    main()
