package dev.concordat.verification.responses;

import dev.concordat.verification.responses.app.ResponsesApplication;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.support.ClosedPort;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Runs each {@link Container} . The programs use no database, so they need no coordinator either. */
final class Servers implements AutoCloseable {

    private static final Pattern UNUSED = Pattern.compile("hibernate|jpa|persistence|-data-|-orm|spring-cloud|feign"
            + "|aspect|netty|actuator|boot-micrometer|boot-health|webflux|webclient|reactor|cache|websocket");

    private final Path directory = Files.createTempDirectory("concordat-responses-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final List<JavaProcess> processes = new ArrayList<>();
    private final List<Server> servers = Stream.of(Container.values())
            .map(container -> new Server(container, Ports.free()))
            .toList();

    Servers() throws IOException {}

    void start() throws IOException {
        for (String boot :
                Stream.of(Container.values()).map(Container::boot).distinct().toList()) {
            processes.add(startLine(boot));
        }
        processes.forEach(ServiceProcess::awaitReady);
    }

    Server of(Container container) {
        return servers.stream()
                .filter(each -> each.container() == container)
                .findFirst()
                .orElseThrow();
    }

    private JavaProcess startLine(String boot) throws IOException {
        List<Server> own = servers.stream()
                .filter(each -> each.container().boot().equals(boot))
                .toList();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(
                "servers",
                own.stream()
                        .map(each -> each.container().factoryClass() + ":" + each.port())
                        .collect(Collectors.joining(",")));
        settings.put("server.address", "127.0.0.1");
        settings.put(boot.startsWith("3.") ? "server.error.path" : "spring.web.error.path", "/failure");
        settings.put("spring.application.name", "responses");
        settings.put(
                "spring.autoconfigure.exclude",
                "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration,"
                        + "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration");
        settings.put("logging.level.root", "off");
        settings.put("logging.level.org.springframework.boot", "info");
        settings.put("concordat.coordinator.urls", ClosedPort.URL);
        settings.put("concordat.propagation.accept-unsigned", "true");
        URI last = URI.create("http://127.0.0.1:" + own.getLast().port());
        return ServiceProcess.start("responses-" + boot, jar(boot), List.of("-Xmx512m"), settings, last, reaper);
    }

    private Path jar(String boot) throws IOException {
        Path classes = Files.createDirectories(directory.resolve(boot).resolve("classes"));
        String application = ResponsesApplication.class.getPackageName().replace('.', '/');
        FileSystemUtils.copyRecursively(Path.of("target/test-classes", application), classes.resolve(application));
        List<Path> classPath = new ArrayList<>(List.of(classes));
        for (String module : List.of("../../boot/" + boot, "../../boot/containers-" + boot)) {
            Stream.of(Files.readString(Path.of(module, "target/classpath.txt"))
                            .strip()
                            .split(File.pathSeparator))
                    .map(Path::of)
                    .filter(jar -> !UNUSED.matcher(jar.getFileName().toString()).find())
                    .forEach(classPath::add);
        }
        return ServiceJar.of(ResponsesApplication.class, classPath, directory.resolve(boot));
    }

    @Override
    public void close() {
        processes.forEach(JavaProcess::kill);
        reaper.close();
    }
}
