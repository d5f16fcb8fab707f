package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/** Finds out which {@link Spelling}s of the current module's properties Spring Boot binds. */
public final class SpellingBinder {

    private final List<Class<?>> types;
    private final List<Spelling> spellings;

    /** Holds one key at a time. A single binder serves all keys, because it caches the constructors of the types. */
    private final List<ConfigurationPropertySource> onlySource = new ArrayList<>();

    private final Binder binder = new Binder(onlySource);

    /** Reads the configuration metadata of the module in the working directory. */
    public SpellingBinder() throws IOException {
        Map<String, Object> metadata = JsonParserFactory.getJsonParser()
                .parseMap(Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")));
        types = entries(metadata, "groups")
                .<Class<?>>map(group -> ClassUtils.resolveClassName(String.valueOf(group.get("type")), null))
                .filter(type -> type.isAnnotationPresent(ConfigurationProperties.class))
                .toList();
        spellings = entries(metadata, "properties")
                .flatMap(property -> Spelling.of(
                        String.valueOf(property.get("name")),
                        String.valueOf(property.get("type")).matches("java.util.(List|Set).*"))
                        .stream())
                .toList();
    }

    public List<Spelling> spellings() {
        return spellings;
    }

    /** Returns an environment that has every spelling, and nothing else. */
    public ConfigurableEnvironment environment() {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        spellings.forEach(spelling -> environment.getPropertySources().addLast(source(spelling)));
        return environment;
    }

    /**
     * Returns one line for each spelling that is both bound and reported, that is neither, or that is documented but not bound.
     *
     * @param reported the keys of {@link #environment()} that the application reports as unknown
     */
    public List<String> problems(List<String> reported) {
        List<String> problems = new ArrayList<>();
        for (Spelling spelling : spellings) {
            boolean bound = isBound(spelling);
            if (bound == reported.contains(spelling.key())) {
                problems.add(spelling + (bound ? " is bound and reported" : " is neither bound nor reported"));
            } else if (!bound && spelling.documented()) {
                problems.add(spelling + " is not bound");
            }
        }
        return problems;
    }

    private static Stream<Map<?, ?>> entries(Map<String, Object> metadata, String section) {
        return ((List<?>) Objects.requireNonNull(metadata.get(section)))
                .stream().map(entry -> (Map<?, ?>) entry);
    }

    private static PropertySource<?> source(Spelling spelling) {
        Map<String, Object> only = Map.of(spelling.key(), "true");
        return spelling.environment()
                ? new SystemEnvironmentPropertySource(spelling + "-systemEnvironment", only)
                : new MapPropertySource(spelling.toString(), only);
    }

    /** Binds the real types. A value that the binder fails to convert was read as well. */
    private boolean isBound(Spelling spelling) {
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
