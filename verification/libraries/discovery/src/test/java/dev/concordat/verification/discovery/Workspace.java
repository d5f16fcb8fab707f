package dev.concordat.verification.discovery;

import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** The directory, the certificates and the child processes of one test. */
final class Workspace implements AutoCloseable {

    static final Duration LIMIT = Duration.ofMinutes(2);
    static final String BUNDLE = "registry";

    private final Path directory = Files.createTempDirectory("concordat-discovery-");
    private final ProcessReaper leash = ProcessReaper.start(directory);
    private final TestCa testCa = TestCa.named("registry");
    private final TlsIdentity client = testCa.issue("client");

    Workspace() throws IOException {
        TlsIdentity server = testCa.issue("server");
        server.write(directory, "server");
        client.write(directory, "client");
        Files.writeString(directory.resolve("server.pem"), server.keyPem() + "\n" + server.certificatePem());
        Files.writeString(directory.resolve("ca.pem"), testCa.pem());
    }

    String file(String name) {
        return directory.resolve(name).toString();
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(directory, "data-");
    }

    ProcessReaper leash() {
        return leash;
    }

    SSLContext clientContext() {
        return client.sslContext(testCa);
    }

    /** Returns the properties that define {@link #BUNDLE}. */
    Map<String, String> bundle() {
        String prefix = "spring.ssl.bundle.pem." + BUNDLE;
        return Map.of(
                prefix + ".keystore.certificate", file("client.crt"),
                prefix + ".keystore.private-key", file("client.key"),
                prefix + ".truststore.certificate", file("ca.pem"));
    }

    Process run(String name, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()))
                .start();
        leash.register(process);
        return process;
    }

    static Path log(String name) throws IOException {
        return Files.createDirectories(Path.of("target/discovery-logs")).resolve(name + ".log");
    }

    static List<String> arguments(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    @Override
    public void close() {
        leash.close();
    }
}
