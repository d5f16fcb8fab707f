package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.actuator.SecretSanitizer;
import dev.concordat.participant.internal.spring.properties.SignatureProperties;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.participant.internal.spring.startup.AotSwitches;
import dev.concordat.participant.internal.transaction.context.Signatures;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Configures the signatures of calls between services. */
@Configuration(proxyBeanMethods = false)
class SignatureConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(SignatureConfiguration.class);
    private static final String SECRETS = "concordat.propagation.secrets";
    private static final int MIN_LENGTH = 32;
    private static final String GENERATE =
            "Generate a secret with 'openssl rand -hex 32', and give it to all services.";
    private static final Pattern BLANKS = Pattern.compile("[\\h\\v]+");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[::1]");

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Signatures concordatSignatures(Environment environment, ListableBeanFactory beans) {
        SignatureProperties properties = SignatureProperties.read(environment);
        properties.secrets().forEach(SignatureConfiguration::validate);
        if (properties.secrets().isEmpty() && !properties.acceptUnsigned() && hasCoordinators(environment, beans)) {
            TrainingRun.tolerate(new InvalidSettingException(
                    SECRETS
                            + " is not set, so any client of this service could put its request into a transaction, which"
                            + " undoes its writes and keeps rows locked.",
                    GENERATE
                            + " If services without a secret are running, or a proxy removes the Concordat headers from"
                            + " outside requests, set concordat.propagation.accept-unsigned=true; see"
                            + " docs/operating/security.md."));
        }
        if (!properties.secrets().isEmpty() && properties.acceptUnsigned()) {
            LOG.warn("Unsigned calls are still accepted. Remove concordat.propagation.accept-unsigned once the metric"
                    + " concordat.calls.unsigned has stopped growing");
        }
        return new Signatures(properties.secrets(), properties.acceptUnsigned(), InstantSource.system());
    }

    /** Without coordinators the starter is idle, as in an application's tests on an embedded database, or fails to start. */
    private static boolean hasCoordinators(Environment environment, ListableBeanFactory beans) {
        Binder binder = Binder.get(environment);
        return !AotSwitches.isProcessing()
                && (beans.getBeanNamesForType(ConcordatConnectionDetails.class, true, false).length > 0
                        || Stream.of("concordat.coordinator.urls", "concordat.coordinator.service")
                                .flatMap(name ->
                                        binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of).stream())
                                .anyMatch(value -> !value.isBlank()));
    }

    private static void validate(String secret) {
        if (secret.length() < MIN_LENGTH) {
            TrainingRun.tolerate(new InvalidSettingException(
                    SECRETS + " has an entry of fewer than " + MIN_LENGTH + " characters.", GENERATE));
        }
        if (isSeveral(secret)) {
            TrainingRun.tolerate(new InvalidSettingException(
                    SECRETS
                            + " has an entry with a line break or with blanks between secrets, which would count as one secret.",
                    "Separate secrets with commas, on one line."));
        }
    }

    /** A passphrase may contain blanks, unless one of its words is long enough to be a secret. */
    private static boolean isSeveral(String entry) {
        List<String> words = BLANKS.splitAsStream(entry).toList();
        return entry.lines().count() > 1
                || (words.size() > 1 && words.stream().anyMatch(word -> word.length() >= MIN_LENGTH));
    }

    /** For a service with {@code accept-unsigned} and no secret. A coordinator on another machine shows that this is no developer's machine. */
    static void warnIfExposed(Signatures signatures, boolean usesDiscovery, List<URI> coordinators) {
        boolean local = !usesDiscovery
                && coordinators.stream()
                        .allMatch(url ->
                                LOOPBACK.matcher(String.valueOf(url.getHost())).matches());
        if (!local && !signatures.isEnabled()) {
            LOG.warn(
                    "Any client of this service can put its request into a transaction, which undoes its writes and keeps rows"
                            + " locked. Set concordat.propagation.secrets, or remove the Concordat headers at the edge; see"
                            + " docs/operating/security.md");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SanitizingFunction.class)
    static class ActuatorConfiguration {

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        SecretSanitizer concordatSecretSanitizer(Environment environment) {
            return new SecretSanitizer(SignatureProperties.read(environment).secrets());
        }
    }
}
