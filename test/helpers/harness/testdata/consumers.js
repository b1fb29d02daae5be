// Runs KafkaJS consumers. See ProcessHost in host.go for the protocol. They read at full speed, and commit after each batch.

const readline = require("node:readline");
const { Kafka } = require("kafkajs");

async function start(group, _mode, topic, first, _rate, ...settings) {
  const config = Object.fromEntries(settings.map((setting) => setting.split("=")));
  const kafka = new Kafka({ brokers: config["bootstrap.servers"].split(",") });
  const consumer = kafka.consumer({ groupId: group, maxWaitTimeInMs: 500 });
  consumer.on(consumer.events.CRASH, (event) => fail(event.payload.error));
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: config["auto.offset.reset"] === "earliest" });
  let next = Number(first);
  await consumer.run({
    eachMessage: async ({ message }) => {
      const sequence = Number(message.value.readBigUInt64BE());
      if (sequence > next) {
        console.log(`gap ${group} ${next} ${sequence} ${Date.now()}`);
      }
      next = Math.max(next, sequence + 1);
    },
  });
  return consumer;
}

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function main() {
  const members = new Map();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, group, ...rest] = line.split(" ");
    if (command === "start") {
      members.set(group, await start(group, ...rest));
    } else if (command === "stop") {
      await members.get(group).disconnect();
    } else {
      throw new Error(line);
    }
  }
  process.exit(0);
}

main().catch(fail);
