package dev.concordat.verification.deployments;

import dev.concordat.verification.site.SecurityConfiguration;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Starts and calls processes of {@link CounterApplication}. Closing kills those that still run. */
final class CounterServices implements AutoCloseable {

    /** Libraries of the bookshop that would only slow the start down. */
    private static final Pattern UNUSED = Pattern.compile(
            "hibernate|jpa|jakarta.persistence|-data-|-orm|spring-cloud|feign|(?<!grpc-)netty|reactor|webflux|webclient|codec|aspect"
                    + "|httpclient5|httpcore5|jetty|okhttp|flyway");

    private final Http http = new Http(ServiceProcess.LIMIT).withHeaders(SecurityConfiguration.CREDENTIALS);
    private final Path directory = temporaryDirectory();
    private final ProcessReaper leash = ProcessReaper.start(directory);
    private final Path jar;

    CounterServices() {
        this(CounterApplication.class);
    }

    private CounterServices(Class<?> application) {
        this(application, classPath().toList());
    }

    private CounterServices(Class<?> application, List<Path> classPath) {
        this.jar = ServiceJar.of(application, classPath, directory);
    }

    /** Runs another application. */
    static CounterServices of(Class<?> application) {
        return new CounterServices(application);
    }

    /** Runs another application on Spring Boot 3.5, in the servlet container {@code jetty} or {@code undertow}. */
    static CounterServices inContainer(Class<?> application, String container) throws IOException {
        List<Path> entries = new ArrayList<>(List.of(Path.of("target/test-classes")));
        readClassPath("../../boot/3.5")
                .filter(entry -> isUsed(entry) && !entry.toString().matches(".*(tomcat|actuator)[^/]*"))
                .forEach(entries::add);
        readClassPath("../../boot/containers-3.5")
                .filter(entry -> !entry.toString().contains(container.equals("jetty") ? "undertow" : "eclipse/jetty"))
                .forEach(entries::add);
        return new CounterServices(application, entries);
    }

    private static Stream<Path> readClassPath(String module) throws IOException {
        String entries = Files.readString(Path.of(module, "target/classpath.txt"));
        return Stream.of(entries.strip().split(File.pathSeparator)).map(Path::of);
    }

    /**
     * Starts an instance without waiting.
     *
     * @param extra properties, which override the defaults
     */
    JavaProcess start(CounterDatabase counter, URI url, Map<String, String> extra) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.application.name", counter.participant());
        settings.put("spring.datasource.url", counter.database().url());
        settings.put("spring.datasource.username", counter.database().user());
        settings.put("spring.datasource.password", counter.database().password());
        settings.put(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString());
        settings.put("concordat.propagation.accept-unsigned", "true");
        settings.putAll(extra);
        return ServiceProcess.start(counter.participant(), jar, List.of(), settings, url, leash);
    }

    /** Calls a method of {@code Increments} at the initiator; the result is the HTTP status. */
    CompletableFuture<Integer> call(JavaProcess initiator, String path, JavaProcess... callees) {
        return call(initiator, path, Stream.of(callees).map(JavaProcess::url).toList());
    }

    CompletableFuture<Integer> call(JavaProcess initiator, String path, List<URI> callees) {
        String body = JsonMapper.shared().writeValueAsString(callees);
        return http.sendJsonAsync("POST", URI.create(initiator.url() + path), body)
                .thenApply(HttpResponse::statusCode);
    }

    @Override
    public void close() {
        leash.close();
        http.client().shutdownNow();
    }

    private static Stream<Path> classPath() {
        return ServiceJar.classPath().stream().filter(CounterServices::isUsed);
    }

    private static boolean isUsed(Path entry) {
        return !UNUSED.matcher(String.valueOf(entry.getFileName())).find();
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("concordat-counter-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
