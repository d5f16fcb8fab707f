package dev.concordat.verification.upgrade;

import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts processes of {@link LedgerService} with the starter of a release or of this build. Closing kills them. */
final class UpgradeLedgers implements AutoCloseable {

    /** Libraries of other tests, which would only slow the start down. */
    private static final Pattern UNUSED = Pattern.compile(
            "hibernate|jpa|persistence|-data-|-orm|spring-cloud|feign|grpc|reactor|webflux|webclient|mybatis|okhttp|retrofit|aspect"
                    + "|security|integration|shedlock");

    private final String secret = UUID.randomUUID().toString();
    private final List<URI> coordinators;
    private final String broker;
    private final Path releasedJar;
    private final Path currentJar;
    private final ProcessReaper reaper;

    UpgradeLedgers(Release release, List<URI> coordinators, String broker, Path directory) throws IOException {
        this.coordinators = coordinators;
        this.broker = broker;
        List<Path> current = ServiceJar.classPath().stream()
                .filter(entry ->
                        !UNUSED.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        List<Path> released = Stream.concat(
                        release.starter().stream(), current.stream().filter(Release::isShared))
                .toList();
        this.releasedJar =
                ServiceJar.of(LedgerService.class, released, Files.createDirectories(directory.resolve("released")));
        this.currentJar =
                ServiceJar.of(LedgerService.class, current, Files.createDirectories(directory.resolve("current")));
        this.reaper = ProcessReaper.start(directory);
    }

    static Database createDatabase(String name) {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(database, "create table entry (name text not null)");
        return database;
    }

    /** Starts an instance without waiting. */
    JavaProcess startReleased(Database service) {
        return start(service, "released", releasedJar, "tcp://" + ClosedPort.ADDRESS);
    }

    /** Starts an instance without waiting. */
    JavaProcess startCurrent(Database service) {
        return start(service, "current", currentJar, broker);
    }

    private JavaProcess start(Database service, String version, Path jar, String delayedBroker) {
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        Map<String, String> settings = Applications.settings(service.name().replace('_', '-'), service);
        settings.put(
                "concordat.coordinator.urls",
                coordinators.stream().map(URI::toString).collect(Collectors.joining(",")));
        settings.put("concordat.propagation.hosts", url.getHost());
        settings.put("concordat.propagation.secrets", secret);
        settings.put("concordat.propagation.accept-unsigned", "false");
        settings.put("concordat.outbox.enabled", "true");
        settings.put("spring.main.web-application-type", "servlet");
        settings.put(
                "spring.autoconfigure.exclude",
                Applications.excluded(name -> name.matches(".*(\\.jdbc\\.auto|restclient\\.auto|availability).*")));
        settings.put("server.address", url.getHost());
        settings.put("server.port", String.valueOf(url.getPort()));
        settings.put("ledger.broker", broker);
        settings.put("ledger.delayed-broker", delayedBroker);
        return ServiceProcess.start(service.name() + "-" + version, jar, List.of(), settings, url, reaper);
    }

    @Override
    public void close() {
        reaper.close();
    }
}
