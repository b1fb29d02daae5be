package oracle;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;

/** Records what Kafka's own log does under a mock clock, as retention vectors. */
public final class Oracle {
    private Oracle() {}

    public static void main(String[] arguments) throws Exception {
        Options options;
        try {
            options = Options.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.println(Options.USAGE);
            System.exit(2);
            return;
        }
        Path root = Worker.makeRoot();
        // Also runs after Ctrl-C: a directory left in /dev/shm would hold memory.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> clean(root)));
        Kafka kafka = new Kafka();
        try (WorkerPool pool = new WorkerPool(kafka, options.threads(), root)) {
            if (options.selfCheck()) {
                new SelfCheck(pool).run();
                System.out.printf("kafka %s: every family is deterministic%n", kafka.version());
            } else {
                write(options, kafka, pool);
            }
        }
        System.exit(0);
    }

    private static void write(Options options, Kafka kafka, WorkerPool pool) throws IOException, InterruptedException {
        Files.createDirectories(options.out());
        Tally all = new Tally();
        long begun = System.nanoTime();
        for (Family family : options.families()) {
            Path file = options.out().resolve(family.label() + "-" + options.seed() + ".jsonl.gz");
            try (Writer out = new OutputStreamWriter(new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
                Tally tally = pool.write(family, options.seed(), options.logs(), out);
                System.out.printf("%-8s %s%n", family.label(), text(tally));
                all.add(tally);
            }
        }
        System.out.printf("boundaries: %s%nrolls: %s%n", all.boundariesText(), all.rollsText());
        System.out.printf("kafka %s, %s, seconds %.1f%n", kafka.version(), text(all), (System.nanoTime() - begun) / 1e9);
    }

    private static String text(Tally t) {
        return String.format("logs %d, steps %d, checks %d, boundary checks %d, deleted segments %d",
                t.logs, t.steps, t.checks, t.boundaryChecks, t.deleted);
    }

    /** Retries, because after Ctrl-C the workers may still be creating files. */
    private static void clean(Path root) {
        for (int left = 20; left > 0; left--) {
            try {
                Worker.delete(root);
                return;
            } catch (IOException busy) {
                if (left == 1) {
                    System.err.println("cannot remove " + root + ": " + busy);
                }
            }
        }
    }
}
