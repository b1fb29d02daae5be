import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;

/**
 * Allows only a retention.ms of 90 s on a topic whose name ends in "-fixed", and no deletion of it on one that ends in
 * "-kept". Kafka also asks it about a new topic.
 */
public class FixedRetention implements AlterConfigPolicy {
    @Override
    public void validate(RequestMetadata request) {
        if (request.resource().name().endsWith("-fixed") && !"90000".equals(request.configs().get("retention.ms"))) {
            throw new PolicyViolationException("ask the platform team");
        }
        if (request.resource().name().endsWith("-kept") && request.configs().containsKey("retention.ms") && request.configs().get("retention.ms") == null) {
            throw new PolicyViolationException("retention.ms must be a number");
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
