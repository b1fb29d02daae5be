import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Repartitioned;

/** Runs Java consumers and Streams applications as threads. See ProcessHost in host.go for the protocol. */
public class Consumers {
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        var members = new HashMap<String, Member>();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "start" -> {
                    var member = new Member(words);
                    members.put(words[1], member);
                    new Thread(member, words[1]).start();
                }
                case "rate" -> members.get(words[1]).rate = Integer.parseInt(words[2]);
                case "stop" -> members.remove(words[1]).stopped = true;
                default -> throw new IllegalArgumentException(line);
            }
        }
        System.exit(0);
    }

    static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    static class Member implements Runnable {
        static final int BATCH = 10;

        final String group, mode, topic;
        final Properties config = new Properties();
        long next;
        volatile int rate;
        volatile boolean stopped;

        Member(String[] words) {
            group = words[1];
            mode = words[2];
            topic = words[3];
            next = Long.parseLong(words[4]);
            rate = Integer.parseInt(words[5]);
            config.put("max.poll.records", BATCH);
            for (int i = 6; i < words.length; i++) {
                String[] setting = words[i].split("=", 2);
                config.put(setting[0], setting[1]);
            }
        }

        @Override
        public void run() {
            switch (mode) {
                case "auto-commit", "assign" -> consume(false);
                case "manual-commit" -> consume(true);
                case "share" -> share();
                case "stream" -> stream(false);
                case "repartition" -> stream(true);
                default -> throw new IllegalArgumentException(mode);
            }
            System.out.println("closed " + group + " " + mode);
        }

        void consume(boolean manualCommit) {
            try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                if (mode.equals("assign")) {
                    consumer.assign(List.of(new TopicPartition(topic, 0)));
                } else {
                    consumer.subscribe(List.of(topic));
                }
                while (!stopped) {
                    long last = -1;
                    for (var record : consumer.poll(Duration.ofSeconds(1))) {
                        process(record.value());
                        last = record.offset();
                    }
                    if (manualCommit && last >= 0) {
                        consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(last + 1)));
                    }
                }
            }
        }

        /** Each poll acknowledges the records of the previous one. A group's only member gets them in order. */
        void share() {
            try (var consumer = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (!stopped) {
                    consumer.poll(Duration.ofSeconds(1)).forEach(record -> process(record.value()));
                }
            }
        }

        void stream(boolean repartition) {
            var builder = new StreamsBuilder();
            var records = builder.stream(topic, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()));
            if (repartition) {
                records = records.repartition(Repartitioned.with(Serdes.ByteArray(), Serdes.ByteArray()));
            }
            records.peek((key, value) -> process(value)).to(group + "-output");
            try (var streams = new KafkaStreams(builder.build(), config)) {
                streams.setUncaughtExceptionHandler(error -> {
                    fail(error);
                    return null;
                });
                streams.start();
                while (!stopped) {
                    LockSupport.parkNanos(1_000_000_000L);
                }
            }
        }

        void process(byte[] value) {
            long sequence = ByteBuffer.wrap(value).getLong();
            if (sequence > next) {
                System.out.println("gap " + group + " " + next + " " + sequence + " " + System.currentTimeMillis());
            }
            next = Math.max(next, sequence + 1);
            int limit = rate;
            if (limit > 0 && next % BATCH == 0) {
                try {
                    Thread.sleep(1000L * BATCH / limit);
                } catch (InterruptedException error) {
                    fail(error);
                }
            }
        }
    }
}
