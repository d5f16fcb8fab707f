package dev.concordat.verification.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.support.FileMutex;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * The jars of the latest release, built from the Git history of this repository. They are kept in the local Maven
 * repository, so it is built once per machine.
 */
record Release(Path directory) {

    private static final Path REPOSITORY = Path.of(System.getProperty("test.repository", "../../.."));
    private static final Path LOG = Path.of("target/site-logs/release-build.log");
    private static final long LIMIT_MINUTES = 20;

    private static final String COORDINATOR = "coordinator/target/concordat-coordinator.jar";
    private static final List<String> STARTER = List.of(
            "participant-starter/boot4/target/concordat-spring-boot-starter.jar",
            "participant-starter/autoconfigure/target/concordat-participant-autoconfigure.jar",
            "participant-starter/core/target/concordat-participant-core.jar",
            "participant-starter/features/target/concordat-participant-features.jar",
            "participant-starter/http/target/concordat-participant-http.jar",
            "participant-starter/jdbc/target/concordat-participant-jdbc.jar",
            "participant-starter/libraries/target/concordat-participant-libraries.jar",
            "participant-starter/rpc/target/concordat-participant-rpc.jar",
            "participant-starter/outbox/target/concordat-outbox.jar",
            "participant-starter/version-check/target/concordat-version-check.jar",
            "protocol/target/concordat-protocol.jar",
            "db-migrations/target/concordat-db-migrations.jar");

    /** Builds the release if necessary. Skips the test in a source archive or a shallow clone, which lack the commit. */
    static Release latest() throws IOException {
        Properties releases = load(REPOSITORY.resolve("verification/releases.properties"));
        String commit = releases.getProperty(
                Collections.max(releases.stringPropertyNames(), Comparator.comparing(Version::parse)));
        String local = System.getProperty("maven.repo.local");
        Path cache = local != null ? Path.of(local, ".cache", "concordat-releases") : Path.of("target/release-jars");
        Release release = new Release(cache.resolve(commit).toAbsolutePath());
        // The builds of two checkouts may need it concurrently.
        return FileMutex.run(cache.resolve(commit + ".lock"), () -> {
            if (!Files.exists(release.directory)) {
                release.build(commit);
            }
            return release;
        });
    }

    Path coordinator() {
        return kept(COORDINATOR);
    }

    /** The starter and the modules that it depends on. */
    List<Path> starter() {
        return STARTER.stream().map(this::kept).toList();
    }

    /** Whether a service with a released starter also uses this entry of the tests' class path. */
    static boolean isShared(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return entry.endsWith("test-classes")
                || entry.endsWith("apps/target/classes")
                || name.startsWith("concordat-verification-apps")
                || (Files.isRegularFile(entry) && !name.startsWith("concordat-"));
    }

    private Path kept(String jar) {
        return directory.resolve(Path.of(jar).getFileName());
    }

    private void build(String commit) throws IOException {
        Files.createDirectories(LOG.getParent());
        Path source = Files.createTempDirectory("concordat-release-");
        String archive = source.resolve("source.tar").toString();
        try (ProcessReaper leash = ProcessReaper.start(source)) {
            assumeTrue(
                    Files.exists(REPOSITORY.resolve(".git"))
                            && run(REPOSITORY, List.of("git", "archive", "-o", archive, commit), leash),
                    "Release " + commit + " is not in the Git history; test it in a full clone");
            assertThat(run(source, List.of("tar", "-xf", archive), leash) && run(source, maven(), leash))
                    .as("release %s was built; see %s", commit, LOG)
                    .isTrue();
            Release draft =
                    new Release(Files.createTempDirectory(Files.createDirectories(directory.getParent()), "draft-"));
            Files.copy(source.resolve(COORDINATOR), draft.coordinator());
            String version = load(source.resolve("protocol/target/maven-archiver/pom.properties"))
                    .getProperty("version");
            for (String jar : STARTER) {
                Files.copy(source.resolve(jar.replace(".jar", "-" + version + ".jar")), draft.kept(jar));
            }
            Files.move(draft.directory, directory);
        }
    }

    private static Properties load(Path file) throws IOException {
        return PropertiesLoaderUtils.loadProperties(new FileSystemResource(file));
    }

    /** Returns the build command, which skips the tests and static checks that the release has already passed. */
    private static List<String> maven() {
        String home = System.getProperty("maven.home");
        List<String> command = new ArrayList<>(List.of(
                home == null ? "mvn" : home + "/bin/mvn",
                "--batch-mode",
                "--no-transfer-progress",
                "--projects=coordinator,participant-starter/boot4",
                "--also-make",
                "-Dmaven.test.skip",
                "-Dspotless.check.skip",
                "-Dmaven.source.skip",
                "package"));
        String repository = System.getProperty("maven.repo.local");
        if (repository != null) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        return command;
    }

    private static boolean run(Path directory, List<String> command, ProcessReaper leash) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(LOG.toFile()));
        // Set by the Maven that runs this test, and would point the other one at this checkout.
        builder.environment().keySet().removeAll(List.of("MAVEN_PROJECTBASEDIR", "MAVEN_CMD_LINE_ARGS"));
        Process process = builder.start();
        leash.register(process);
        return process.onExit()
                .thenApply(ended -> ended.exitValue() == 0)
                .completeOnTimeout(false, LIMIT_MINUTES, TimeUnit.MINUTES)
                .join();
    }
}
