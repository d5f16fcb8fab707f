package dev.concordat.verification.kit;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** One coordinator process for all tests. It ends with this JVM. */
final class RealCoordinator {

    static final String CLUSTER = "contract";
    static final String TOKEN = "token-of-the-contract-test";
    static final URI URL = start();

    private RealCoordinator() {}

    private static URI start() {
        try {
            Path directory = Files.createTempDirectory("concordat-kit");
            CoordinatorNode node = CoordinatorNode.single("coordinator", directory.resolve("data"))
                    .with("--concordat.cluster-id=" + CLUSTER, "--concordat.security.token=" + TOKEN);
            CoordinatorLauncher.small(CoordinatorLauncher.builtJar())
                    .start(node, Path.of("target/coordinator.log"), ProcessReaper.start(directory))
                    .awaitReady();
            return node.url();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
