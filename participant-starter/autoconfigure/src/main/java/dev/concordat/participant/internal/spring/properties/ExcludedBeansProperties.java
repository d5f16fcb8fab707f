package dev.concordat.participant.internal.spring.properties;

import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The unsupported beans that the application keeps.
 *
 * @param excludedBeans Names of unsupported beans, such as JAX-RS clients, that neither cause a warning nor fail the
 *     startup. Their work is not atomic. For a Hibernate interceptor, list its class name.
 */
@ConfigurationProperties("concordat")
public record ExcludedBeansProperties(@DefaultValue Set<String> excludedBeans) {

    public static ExcludedBeansProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat", ExcludedBeansProperties.class);
    }
}
