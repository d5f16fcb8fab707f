package dev.concordat.verification.kit;

import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** One coordinator process for all tests. It ends with this JVM. */
final class RealCoordinator {

    static final String CLUSTER = "contract";
    static final String TOKEN = "token-of-the-contract-test";
    static final URI URL = start();

    private RealCoordinator() {}

    private static URI start() {
        try {
            Path directory = Files.createTempDirectory("concordat-kit");
            URI url = URI.create("http://127.0.0.1:" + Ports.free());
            JavaProcess process = new JavaProcess(
                    new JavaProcess.Command(
                            "coordinator",
                            List.of(),
                            Path.of(
                                    System.getProperty("test.repository", "../.."),
                                    "coordinator/target/concordat-coordinator.jar"),
                            UnpackedJar.SMALL_JVM_OPTIONS,
                            List.of(
                                    "--server.port=" + url.getPort(),
                                    "--concordat.cluster-id=" + CLUSTER,
                                    "--concordat.security.token=" + TOKEN,
                                    "--concordat.raft.address=127.0.0.1:" + Ports.free(),
                                    "--concordat.data-dir=" + directory.resolve("data")),
                            url),
                    Path.of("target/coordinator.log"),
                    ProcessReaper.start(directory));
            process.start();
            process.awaitReady();
            return url;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
