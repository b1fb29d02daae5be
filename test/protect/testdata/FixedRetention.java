import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;

/** Allows only a retention.ms of 90 s on a topic whose name ends in "-fixed". Kafka also asks it about a new topic. */
public class FixedRetention implements AlterConfigPolicy {
    @Override
    public void validate(RequestMetadata request) {
        if (request.resource().name().endsWith("-fixed") && !"90000".equals(request.configs().get("retention.ms"))) {
            throw new PolicyViolationException("ask the platform team");
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
