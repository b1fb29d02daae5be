import java.util.List;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.util.Collector;
import org.apache.flink.util.ParameterTool;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;

/**
 * Runs a Flink cluster with one job, which prints the offset of each record. It takes a checkpoint for each byte on its
 * standard input, so that a test decides which offsets are committed.
 */
public class OffsetsJob {
  public static void main(String[] args) throws Exception {
    ParameterTool options = ParameterTool.fromArgs(args);
    Configuration config = new Configuration();
    config.setString("execution.checkpointing.dir", "file://" + options.getRequired("checkpoints"));
    config.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
    config.setString("execution.checkpointing.interval", "1 h");
    config.setString("execution.checkpointing.min-pause", "1 h");
    config.setString("restart-strategy.type", "none");
    config.setString("jobmanager.bind-host", "127.0.0.1");
    config.setString("rest.bind-address", "127.0.0.1");
    config.setString("rest.bind-port", "0");

    JobGraph job = buildJob(options, config);
    try (MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder().setConfiguration(config).build())) {
      cluster.start();
      cluster.submitJob(job).get();
      while (System.in.read() >= 0) {
        System.out.println("Checkpoint:" + cluster.triggerCheckpoint(job.getJobID()).get());
      }
    }
  }

  static JobGraph buildJob(ParameterTool options, Configuration config) {
    KafkaSource<String> source = KafkaSource.<String>builder()
        .setBootstrapServers(options.getRequired("bootstrap"))
        .setGroupId(options.getRequired("group"))
        .setTopics(options.getRequired("topic"))
        .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.valueOf(options.getRequired("strategy"))))
        .setDeserializer(new Position())
        .build();
    StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(1, config);
    env.fromSource(source, WatermarkStrategy.noWatermarks(), "kafka").uid(options.getRequired("sourceUid"))
        .map(new CountingPrinter()).uid("printer")
        .sinkTo(new DiscardingSink<>()).uid("sink");
    JobGraph job = env.getStreamGraph().getJobGraph();
    if (options.has("fromSavepoint")) {
      job.setSavepointRestoreSettings(
          SavepointRestoreSettings.forPath(options.get("fromSavepoint"), options.has("allowNonRestoredState")));
    }
    return job;
  }

  /** Turns a record into its partition and offset, in the format of Kafka's console consumer. */
  static class Position implements KafkaRecordDeserializationSchema<String> {
    @Override
    public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<String> out) {
      out.collect("Partition:" + record.partition() + "\tOffset:" + record.offset());
    }

    @Override
    public TypeInformation<String> getProducedType() {
      return Types.STRING;
    }
  }

  /** Prints and counts the records. The count is the state that must outlive a new uid of the source. */
  static class CountingPrinter implements MapFunction<String, String>, CheckpointedFunction {
    private transient ListState<Long> state;
    private long count;

    @Override
    public String map(String position) throws InterruptedException {
      Thread.sleep(2); // A backlog must last for several checkpoints.
      count++;
      System.out.println(position + "\tCount:" + count);
      return position;
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
      state = context.getOperatorStateStore().getListState(new ListStateDescriptor<>("count", Types.LONG));
      state.get().forEach(saved -> count += saved);
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
      state.update(List.of(count));
    }
  }
}
