import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;

/** Refuses every config change of a topic whose name ends in "-fixed". */
public class FixedRetention implements AlterConfigPolicy {
    @Override
    public void validate(RequestMetadata request) {
        if (request.resource().name().endsWith("-fixed")) {
            throw new PolicyViolationException("ask the platform team");
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
