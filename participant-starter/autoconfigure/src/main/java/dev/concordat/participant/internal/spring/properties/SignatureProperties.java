package dev.concordat.participant.internal.spring.properties;

import dev.concordat.protocol.internal.UserInput;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The signatures of calls between services.
 *
 * @param secrets Secrets that the services share, each of at least 32 characters. The first signs calls, and all verify them.
 *     Required, unless accept-unsigned is set.
 * @param acceptUnsigned Whether a service accepts unsigned calls, and may start without a secret. Use it only while you
 *     introduce the secrets, or if a proxy removes the Concordat headers from outside requests.
 * @param acceptTickets Whether plain REST callers may put their requests into a transaction that they have begun at the
 *     coordinators.
 */
@ConfigurationProperties("concordat.propagation")
public record SignatureProperties(
        @DefaultValue List<String> secrets,
        @DefaultValue("false") boolean acceptUnsigned,
        @DefaultValue("true") boolean acceptTickets) {

    public SignatureProperties {
        secrets = secrets.stream()
                .map(UserInput::trim)
                .filter(secret -> !secret.isEmpty())
                .toList();
    }

    /** Reads the properties. They are no bean, so that Actuator does not list them. */
    public static SignatureProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.propagation", SignatureProperties.class);
    }

    @Override
    public String toString() {
        return "SignatureProperties[secrets not shown]";
    }
}
