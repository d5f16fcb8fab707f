package dev.concordat.verification.endings;

import dev.concordat.verification.endings.app.EndingsApplication;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A process of {@link EndingsApplication} with the README's settings, its database, and a proxy in front of it. */
record Service(JavaProcess process, Database database, StatusProxy proxy) implements AutoCloseable {

    private static final String SECRET = UUID.randomUUID().toString();
    private static final Pattern UNUSED =
            Pattern.compile("hibernate|jpa|persistence|-data-|-orm|spring-cloud|feign|aspect|netty");

    /** Starts it without waiting. */
    static Service start(String name, String boot, Path parent, ProcessReaper reaper) throws IOException {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(database, "create table item (name text)");
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server.address", url.getHost());
        settings.put("server.port", String.valueOf(url.getPort()));
        settings.put("spring.application.name", name);
        settings.put("spring.datasource.url", database.url());
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        settings.put("management.endpoint.health.probes.enabled", "true");
        settings.put("logging.level.org.apache.catalina.core.ContainerBase", "off");
        // The observation filter sets status 500 for an exception, so a filter that swallows it would change nothing.
        settings.put(
                "spring.autoconfigure.exclude",
                "org.springframework.boot.actuate.autoconfigure.observation.web.servlet.WebMvcObservationAutoConfiguration,"
                        + "org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration");
        settings.put(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString());
        settings.put("concordat.propagation.hosts", url.getHost());
        settings.put("concordat.propagation.secrets", SECRET);
        settings.put("concordat.propagation.accept-unsigned", "false");
        Path jar = jar(boot, parent.resolve(name));
        return new Service(
                ServiceProcess.start(name, jar, List.of("-Xmx256m"), settings, url, reaper),
                database,
                new StatusProxy(url));
    }

    private static Path jar(String boot, Path directory) throws IOException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        String application = EndingsApplication.class.getPackageName().replace('.', '/');
        FileSystemUtils.copyRecursively(Path.of("target/test-classes", application), classes.resolve(application));
        List<Path> classPath = new ArrayList<>(List.of(classes));
        Stream.of(Files.readString(Path.of("../../boot/" + boot, "target/classpath.txt"))
                        .strip()
                        .split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> !UNUSED.matcher(jar.getFileName().toString()).find())
                .forEach(classPath::add);
        return ServiceJar.of(EndingsApplication.class, classPath, directory);
    }

    URI url() {
        return process.url();
    }

    List<String> rows() {
        return SharedServers.query(database, "select name from item");
    }

    @Override
    public void close() {
        proxy.close();
        process.terminate();
        process.awaitExit(ServiceProcess.LIMIT);
    }
}
