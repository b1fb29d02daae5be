import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredJws;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** An authorizer that appends "client ID, tab, principal" to the file -Dwitness, before the broker responds. */
public class Witness extends StandardAuthorizer {
    private static final Path FILE = Path.of(System.getProperty("witness"));

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
        try {
            Files.writeString(FILE, request.clientId() + "\t" + request.principal().getName() + "\n",
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return super.authorize(request, actions);
    }

    /** Accepts a JWT with any signature. The principal is its subject, followed by the SASL extensions. */
    public static class Tokens implements AuthenticateCallbackHandler {
        private static final String UNSIGNED = "eyJhbGciOiJub25lIn0"; // {"alg":"none"}

        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof OAuthBearerValidatorCallback validator) {
                    String claims = validator.tokenValue().split("\\.")[1];
                    validator.token(new Token(new OAuthBearerUnsecuredJws(UNSIGNED + "." + claims + ".", "sub", "scope"), new TreeMap<>()));
                } else if (callback instanceof OAuthBearerExtensionsValidatorCallback validator) {
                    ((Token) validator.token()).extensions().putAll(validator.inputExtensions().map());
                }
            }
        }

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void close() {}
    }

    private record Token(OAuthBearerToken jwt, Map<String, String> extensions) implements OAuthBearerToken {
        public String principalName() { return jwt.principalName() + (extensions.isEmpty() ? "" : " " + extensions); }
        public String value() { return jwt.value(); }
        public Set<String> scope() { return jwt.scope(); }
        public long lifetimeMs() { return jwt.lifetimeMs(); }
        public Long startTimeMs() { return jwt.startTimeMs(); }
    }
}
