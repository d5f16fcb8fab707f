package dev.concordat.participant.internal.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.UrlResource;
import org.springframework.util.ClassUtils;

/** Tests {@code concordat.defaults} in an application with the starter's auto-configurations. */
class DefaultsTest {

    /** A bean whose condition is strict mode. Conditions read properties before any bean exists. */
    private static final String STRICT_BEAN = "concordatContextlessPipelines";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    Stream.of("Settings", "Concordat", "LibraryHooks", "LocalTransactions", "Participation")
                            .map(name -> ClassUtils.resolveClassName(
                                    "dev.concordat.participant.autoconfigure." + name + "AutoConfiguration", null))
                            .toArray(Class<?>[]::new)))
            .withPropertyValues("spring.application.name=orders", "concordat.coordinator.urls=" + ClosedPort.URL);

    @PropertySource("classpath:recommended-defaults.properties")
    static class WithDefaults {}

    @PropertySource("classpath:no-strict-mode.properties")
    static class WithoutStrictMode {}

    /** The ways to add {@code concordat.defaults=2027} and {@code concordat.strict=false}. */
    record Source(
            UnaryOperator<ApplicationContextRunner> defaults, UnaryOperator<ApplicationContextRunner> notStrict) {}

    static Stream<Named<Source>> sources() {
        return Stream.of(
                Named.of(
                        "@PropertySource",
                        new Source(
                                runner -> runner.withUserConfiguration(WithDefaults.class),
                                runner -> runner.withUserConfiguration(WithoutStrictMode.class))),
                Named.of(
                        "default properties",
                        new Source(
                                defaultProperty("concordat.defaults", 2027),
                                defaultProperty("concordat.strict", false))),
                Named.of(
                        "environment variable",
                        new Source(variable("CONCORDAT_DEFAULTS", "2027 "), variable("CONCORDAT_STRICT", "false"))),
                Named.of("config import", new Source(imported("recommended-defaults"), imported("no-strict-mode"))));
    }

    private static UnaryOperator<ApplicationContextRunner> defaultProperty(String name, Object value) {
        return runner -> runner.withInitializer(context -> DefaultPropertiesPropertySource.addOrMerge(
                Map.of(name, value), context.getEnvironment().getPropertySources()));
    }

    private static UnaryOperator<ApplicationContextRunner> variable(String name, String value) {
        return runner -> runner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, value))));
    }

    private static UnaryOperator<ApplicationContextRunner> imported(String file) {
        return runner -> runner.withPropertyValues(
                        "spring.config.name=none", "spring.config.import=classpath:" + file + ".properties")
                .withInitializer(new ConfigDataApplicationContextInitializer());
    }

    private static void assertRules(ApplicationContext context, boolean singleTransaction, boolean strict) {
        assertThat(context.getBean(ScopePolicy.class)).returns(singleTransaction, ScopePolicy::singleTransaction);
        assertThat(context.containsBean(STRICT_BEAN)).isEqualTo(strict);
    }

    /** Never change this expectation: applications rely on it. */
    @Test
    void meaningOf2027IsFixed() {
        assertThat(Defaults.SETS.get("2027"))
                .isEqualTo(Map.of(
                        "concordat.single-transaction", "true",
                        "concordat.strict", "true",
                        "concordat.participant.missing-transactional", "reject",
                        "concordat.participant.padded-xa-names", "true",
                        "concordat.propagation.accept-tickets", "true"));
    }

    @Test
    void secondSetAddsFiveSettingsTo2027() {
        assertThat(Defaults.SETS.get("2027-2"))
                .containsAllEntriesOf(Defaults.SETS.get("2027"))
                .containsEntry("concordat.propagation.abort-on-undone-call", "true")
                .containsEntry("concordat.participant.undeclared-session-settings", "reject")
                .containsEntry("concordat.participant.mysql-deadlock-detection", "true")
                .containsEntry("concordat.outbox.rocketmq", "true")
                .containsEntry("concordat.participant.reset-settings-between-calls", "true")
                .hasSize(10);
    }

    @Test
    void thirdSetAddsItsSettingsToTheSecond() {
        assertThat(Defaults.SETS.get("2027-3"))
                .containsAllEntriesOf(Defaults.SETS.get("2027-2"))
                .containsEntry("concordat.participant.abort-on-ignored-rollback", "true")
                .containsEntry("concordat.participant.graceful-shutdown", "true")
                .containsEntry("concordat.heartbeat-timeout", "5s")
                .containsEntry("concordat.participant.reject-undeclared-behind-aspect", "true")
                .hasSize(14);
    }

    @ParameterizedTest
    @MethodSource("sources")
    void anySourceSelectsTheDefaults(Source source) {
        source.defaults().apply(runner).run(context -> assertRules(context, true, true));
    }

    @ParameterizedTest
    @MethodSource("sources")
    void explicitPropertyWinsFromALowerSource(Source source) {
        source.notStrict()
                .apply(runner.withPropertyValues("concordat.defaults=2027"))
                .run(context -> assertRules(context, true, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"unrelated=1", "concordat.defaults="})
    void nothingChangesWithoutAValue(String property) {
        runner.withPropertyValues(property).run(context -> assertRules(context, false, false));
    }

    @Test
    void emptyPropertyCountsAsUnset() {
        runner.withPropertyValues("concordat.defaults=2027", "concordat.strict=")
                .run(context -> assertRules(context, true, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026", "true", "${UNSET}"})
    void unknownValueStopsTheStartAndListsTheKnownOnes(String value) {
        runner.withPropertyValues("concordat.defaults=" + value, "concordat.strict=true")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessage("concordat.defaults is '" + value
                                + "', but this starter knows only 2027, 2027-2, 2027-3."));
    }

    /** Spring would bind such a bean without the defaults. */
    @Test
    void noBeanIsBoundToASelectedProperty() throws IOException {
        List<String> types = metadata("properties")
                .filter(property -> Defaults.SETS.values().stream()
                        .anyMatch(set -> set.containsKey(property.path("name").asString(""))))
                .map(property ->
                        ClassUtils.getShortName(property.path("sourceType").asString("")) + ".class")
                .toList();

        assertThat(types).contains("StrictMode.class");
        try (Stream<Path> files = Files.list(Path.of("core/src/main/java/dev/concordat/participant/autoconfigure"))) {
            assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(Files.readString(file))
                    .as("read the property with Defaults in %s", file)
                    .doesNotContain(types));
        }
    }

    @Test
    void completionOffersEverySet() throws IOException {
        assertThat(metadata("hints")
                        .filter(hint -> hint.path("name").asString("").equals("concordat.defaults"))
                        .flatMap(hint -> hint.path("values").valueStream())
                        .map(value -> value.path("value").asString("")))
                .containsExactlyInAnyOrderElementsOf(Defaults.SETS.keySet());
    }

    private static Stream<JsonValue> metadata(String section) throws IOException {
        List<JsonValue> files = new ArrayList<>();
        for (URL file : Collections.list(
                Defaults.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            files.add(Json.wire().tree(new UrlResource(file).getContentAsString(StandardCharsets.UTF_8)));
        }
        return files.stream().flatMap(file -> file.path(section).valueStream());
    }
}
