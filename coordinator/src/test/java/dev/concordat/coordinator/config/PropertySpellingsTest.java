package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.internal.settings.SettingFinding;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import dev.concordat.verification.support.Spelling;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that every spelling of every coordinator property is either bound or reported, but never both. */
@Tag("long")
class PropertySpellingsTest {

    private final JsonNode metadata =
            JsonMapper.shared().readTree(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));

    private final List<? extends Class<?>> types = metadata.path("groups")
            .valueStream()
            .map(group -> ClassUtils.resolveClassName(group.path("type").asString(), null))
            .filter(type -> type.isAnnotationPresent(ConfigurationProperties.class))
            .toList();

    /** Holds one key at a time. A single binder serves all keys, because it caches the constructors of the types. */
    private final List<ConfigurationPropertySource> onlySource = new ArrayList<>();

    private final Binder binder = new Binder(onlySource);

    @Test
    void everyKeyIsBoundOrReported() {
        List<Spelling> spellings = metadata.path("properties")
                .valueStream()
                .flatMap(property -> Spelling.of(
                        property.path("name").asString(),
                        property.path("type").asString().matches("java.util.(List|Set).*"))
                        .stream())
                .toList();
        MockEnvironment environment = new MockEnvironment();
        spellings.forEach(spelling -> environment.getPropertySources().addLast(source(spelling)));

        List<String> reported =
                SettingsCheck.run(environment, "dev.concordat.coordinator.", name -> false, false).stream()
                        .map(SettingFinding::key)
                        .toList();

        assertThat(spellings).hasSizeGreaterThan(1_000);
        SoftAssertions.assertSoftly(softly -> spellings.forEach(spelling -> {
            boolean limit = isRead(spelling);
            softly.assertThat(reported.contains(spelling.key()))
                    .as("%s is reported", spelling)
                    .isEqualTo(!limit);
            softly.assertThat(limit || !spelling.documented())
                    .as("%s is bound", spelling)
                    .isTrue();
        }));
    }

    private static PropertySource<?> source(Spelling spelling) {
        Map<String, Object> only = Map.of(spelling.key(), "true");
        return spelling.environment()
                ? new SystemEnvironmentPropertySource(spelling + "-systemEnvironment", only)
                : new MapPropertySource(spelling.toString(), only);
    }

    /** Binds the real types. A value that the binder fails to convert was read as well. */
    private boolean isRead(Spelling spelling) {
        List<ConfigurationPropertyName> read = new ArrayList<>();
        BindHandler recorder = new BindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> type, BindContext context, Object value) {
                note(name, context);
                return value;
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> type, BindContext context, Exception error) {
                note(name, context);
                return null;
            }

            private void note(ConfigurationPropertyName name, BindContext context) {
                if (context.getConfigurationProperty() != null) {
                    read.add(name);
                }
            }
        };
        onlySource.clear();
        onlySource.add(Objects.requireNonNull(ConfigurationPropertySource.from(source(spelling))));
        for (Class<?> type : types) {
            binder.bind(type.getAnnotation(ConfigurationProperties.class).value(), Bindable.of(type), recorder);
        }
        return !read.isEmpty();
    }
}
