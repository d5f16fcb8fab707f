package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;

/** Two banks, each a process with a database of its own. */
public final class Services implements Subjects.Processes {

    /**
     * The options of all measured JVMs, including coordinators: the defaults, except for a collector that suits few
     * cores. Compiler threads get a higher priority where the system allows it, for example as root. Among so many busy
     * threads, compilation would otherwise take many minutes. {@code -Dbenchmark.defaults} leaves out this tuning.
     */
    static final List<String> OPTIONS = Boolean.getBoolean("benchmark.defaults")
            ? List.of()
            : List.of(
                    "-XX:+UseSerialGC",
                    "-Xmx512m",
                    "-XX:ThreadPriorityPolicy=1",
                    "-XX:CompilerThreadPriority=-15",
                    "--enable-native-access=ALL-UNNAMED");

    private final ProcessReaper reaper;
    private final List<JavaProcess> banks;

    /**
     * Starts both banks.
     *
     * @param name distinguishes these participants from others in the same databases
     * @param arguments further command-line arguments of both
     */
    Services(String name, PostgresBanks databases, Coordinators coordinators, Build build, String... arguments) {
        List<String> shared = new ArrayList<>(List.of(arguments));
        shared.add("--concordat.coordinator.urls=" + coordinators.urls());
        try {
            Path directory = Files.createTempDirectory("concordat-banks-");
            this.reaper = ProcessReaper.start(directory);
            Path jar = jar(directory.resolve("bank.jar"), build.classPath());
            this.banks = List.of(
                    bank("first-" + name, databases.first(), shared, jar),
                    bank("second-" + name, databases.second(), shared, jar));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        banks.forEach(JavaProcess::start);
        banks.forEach(JavaProcess::awaitReady);
    }

    private JavaProcess bank(String name, Database database, List<String> shared, Path jar) {
        int port = Ports.free();
        List<String> arguments = new ArrayList<>(shared);
        arguments.addAll(List.of(
                "--server.port=" + port,
                "--spring.application.name=" + name,
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--spring.datasource.hikari.maximum-pool-size=" + Pools.SIZE));
        return new JavaProcess(
                new JavaProcess.Command(
                        name, List.of(), jar, OPTIONS, arguments, URI.create("http://127.0.0.1:" + port)),
                Settings.TARGET.resolve(name + ".log"),
                reaper);
    }

    /** Writes a jar that contains only a manifest, which points to the class path. */
    private static Path jar(Path file, List<Path> classPath) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Bank.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                classPath.stream().map(entry -> entry.toUri().toString()).collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(file), manifest).close();
        return file;
    }

    /** Returns the process handles by display name. */
    static Map<String, ProcessHandle> handles(String kind, List<JavaProcess> processes) {
        Map<String, ProcessHandle> handles = new TreeMap<>();
        for (JavaProcess process : processes) {
            String name = kind + (processes.size() == 1 ? "" : " " + (handles.size() + 1));
            ProcessHandle.of(process.pid()).ifPresent(handle -> handles.put(name, handle));
        }
        return handles;
    }

    public URI first() {
        return banks.getFirst().url();
    }

    public URI second() {
        return banks.getLast().url();
    }

    public Map<String, ProcessHandle> processes() {
        return handles("service", banks);
    }

    @Override
    public void close() {
        banks.forEach(JavaProcess::stop);
        reaper.close();
    }
}
