package dev.concordat.verification.site;

import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts small applications in this JVM, without the bookshop's other libraries. */
public final class Applications {

    private static final String USED =
            ".*(concordat|\\.transaction\\.auto|\\.aop\\.|\\.context\\.|\\.jackson\\.|\\.tomcat\\.autoconfigure\\.servlet"
                    + "|\\.webmvc\\.autoconfigure\\.(Disp|WebMvcAuto|error)|\\.converter\\.|\\.health\\.).*";

    private Applications() {}

    /** The settings of a participant that uses the shared coordinator; without a database if that is null. */
    public static Map<String, String> settings(String participant, @Nullable Database database) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.application.name", participant);
        settings.put("spring.main.web-application-type", "none");
        // A commit does not wait long for a handler or service that a test has blocked.
        settings.put("concordat.await-completion", "1s");
        settings.put(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString());
        settings.put("spring.autoconfigure.exclude", excluded(name -> database != null && name.contains(".jdbc.auto")));
        if (database != null) {
            settings.put("spring.datasource.url", database.url());
            settings.put("spring.datasource.username", database.user());
            settings.put("spring.datasource.password", database.password());
        }
        return settings;
    }

    /** Returns the auto-configurations that are neither always used nor selected. */
    public static String excluded(Predicate<String> selected) {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !name.matches(USED) && !selected.test(name))
                .collect(Collectors.joining(","));
    }

    public static ConfigurableApplicationContext start(Map<String, String> settings, Class<?>... beans) {
        return new SpringApplicationBuilder(Base.class)
                .sources(beans)
                .run(Deployment.arguments(settings).toArray(String[]::new));
    }

    /** Returns the body of a GET at the shared coordinator. */
    public static String get(String path) {
        try (InputStream body = SharedServers.shared()
                .coordinator()
                .resolve(path)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command of the coordinator's jar against the shared coordinator, and returns its output on one line. */
    public static String command(String... arguments) throws IOException {
        return command(SharedServers.shared().coordinator(), Map.of(), arguments);
    }

    public static String command(URI coordinator, Map<String, String> environment, String... arguments)
            throws IOException {
        List<String> line = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                SharedServers.launcher().jar().toString()));
        line.addAll(List.of(arguments));
        line.add("--coordinator=" + coordinator);
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().putAll(environment);
        try (InputStream output = builder.start().getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).replaceAll("\\s+", " ");
        }
    }

    @EnableAutoConfiguration
    public static class Base {}
}
