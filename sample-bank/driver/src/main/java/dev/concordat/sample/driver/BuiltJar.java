package dev.concordat.sample.driver;

import java.nio.file.Files;
import java.nio.file.Path;

/** The executable jars that make up a running sample. */
public enum BuiltJar {
    COORDINATOR("coordinator/target/concordat-coordinator.jar"),
    BANK("sample-bank/bank/target/concordat-sample-bank.jar"),
    TRANSFER("sample-bank/transfer/target/concordat-sample-transfer.jar");

    private final String path;

    BuiltJar(String path) {
        this.path = path;
    }

    /** Returns the jar in the given source tree, or throws if it is not built. */
    public Path in(Path repository) {
        Path file = repository.resolve(path);
        if (!Files.isRegularFile(file)) {
            throw new IllegalStateException(path + " is missing; build it first: mvn -Dmaven.test.skip package");
        }
        return file;
    }
}
