package oracle;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** Records one log at a time in its own directory. Not thread-safe. */
final class Worker {
    private static final String TOPIC_DIR = "t-0";

    private final Kafka kafka;
    private final BrokerTopicStats stats;
    private final boolean emptyPolicyAllowed;
    private final Path root;
    private int made;

    Worker(Kafka kafka, BrokerTopicStats stats, boolean emptyPolicyAllowed, Path root) {
        this.kafka = kafka;
        this.stats = stats;
        this.emptyPolicyAllowed = emptyPolicyAllowed;
        this.root = root;
    }

    /** Creates a directory in /dev/shm if possible, or else in the temporary directory. */
    static Path makeRoot() throws IOException {
        Path memory = Path.of("/dev/shm");
        String prefix = "retention-oracle-";
        return Files.isWritable(memory) ? Files.createTempDirectory(memory, prefix) : Files.createTempDirectory(prefix);
    }

    /** Records one log and returns its line of the vector file. */
    String log(Family family, long seed, int number, Tally tally) throws IOException {
        Rng rng = new Rng(seed, family, number);
        Workload workload = Workload.of(family, rng, emptyPolicyAllowed);
        String name = String.format("%s-%d-%06d", family.label(), seed, number);
        MockClock clock = new MockClock(workload.now());
        Path parent = root.resolve(Integer.toString(made++));
        Recorder recorder = new Recorder(name, kafka.version(), workload.settings());
        try (LogUnderTest log = new LogUnderTest(kafka, parent.resolve(TOPIC_DIR), stats, clock, workload.settings())) {
            Driver driver = new Driver(log, recorder, tally, clock, workload.settings());
            new Schedule(kafka, family, rng, workload, driver, emptyPolicyAllowed).run();
        } catch (RuntimeException e) {
            throw new IllegalStateException("log " + name + ", step " + recorder.count(), e);
        }
        delete(parent);
        tally.logs++;
        return recorder.line();
    }

    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path dir, IOException failure) throws IOException {
                Files.delete(dir);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
