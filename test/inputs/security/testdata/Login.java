import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.utils.Utils;

/** Lists the topics with each FILE, read as Kafka's tools read it. FILE.error gets the error, or stays empty. */
public class Login {
    public static void main(String[] files) throws Exception {
        for (String file : files) {
            StringBuilder error = new StringBuilder();
            try {
                Properties properties = Utils.loadProps(file);
                properties.put("client.id", "real-" + properties.get("client.id"));
                try (Admin admin = Admin.create(properties)) {
                    admin.listTopics(new ListTopicsOptions().timeoutMs(30_000)).names().get();
                }
            } catch (Exception e) {
                for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                    error.append(cause).append("; ");
                }
            }
            Files.writeString(Path.of(file + ".error"), error);
        }
        System.exit(0); // a failed login can leave a thread behind
    }
}
