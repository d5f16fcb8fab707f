package dev.concordat.verification.benchmark.comparison;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.client.RestClient;

/** One Seata server with a file store, or several with Raft. Both flush before they respond, which the file store's default does not. */
final class SeataServers implements AutoCloseable {

    private static final Path MODULE = Path.of("seata-server");

    private final ProcessReaper reaper;
    private final List<JavaProcess> servers = new ArrayList<>();
    private final List<Integer> ports;

    SeataServers(int count, List<String> jvmOptions, Namespace network) throws IOException {
        Path directory = Files.createTempDirectory("concordat-seata-");
        this.reaper = ProcessReaper.start(directory);
        this.ports = Stream.generate(network::reserveSeataPort).limit(count).toList();
        Path jar = LauncherJar.write(
                directory.resolve("seata.jar"),
                "io.seata.server.ServerApplication",
                LauncherJar.split(Files.readString(MODULE.resolve("target/class-path"))));
        for (int port : ports) {
            String name = "seata-" + port;
            servers.add(new JavaProcess(
                    new JavaProcess.Command(
                            name,
                            List.of(),
                            jar,
                            options(jvmOptions, port, directory.resolve(name)),
                            List.of("-h", "127.0.0.1"),
                            URI.create("http://127.0.0.1:" + port)),
                    Settings.TARGET.resolve(name + ".log"),
                    reaper));
        }
        servers.forEach(JavaProcess::start);
        ports.forEach(port -> await("Seata's start")
                .atMost(Duration.ofMinutes(4))
                .ignoreExceptions()
                .until(() -> isReady(port)));
    }

    private List<String> options(List<String> jvmOptions, int port, Path data) {
        List<String> options = new ArrayList<>(jvmOptions);
        Stream.of("lang", "lang.reflect", "util")
                .forEach(name -> options.add("--add-opens=java.base/java." + name + "=ALL-UNNAMED"));
        options.addAll(List.of(
                "-Duser.home=" + data,
                "-Dlogging.config=" + MODULE.resolve("logback.xml"),
                "-Dserver.port=" + port,
                "-Dserver.servicePort=" + (port + 1_000),
                "-Dseata.store.file.dir=" + data,
                "-Dseata.store.file.flush-disk-mode=sync"));
        if (ports.size() > 1) {
            options.addAll(List.of(
                    "-Dseata.store.mode=raft",
                    "-Dserver.raftPort=" + (port + 2_000),
                    "-Dseata.server.raft.group=default",
                    "-Dseata.server.raft.sync=true",
                    "-Dseata.server.raft.server-addr=" + addresses(2_000)));
        }
        return options;
    }

    private boolean isReady(int port) throws IOException {
        new Socket(InetAddress.getLoopbackAddress(), port + 1_000).close();
        return ports.size() == 1
                || String.valueOf(RestClient.create()
                                .get()
                                .uri("http://127.0.0.1:" + port + "/metadata/v1/cluster?group=default")
                                .retrieve()
                                .body(String.class))
                        .contains("LEADER");
    }

    private String addresses(int offset) {
        return ports.stream().map(port -> "127.0.0.1:" + (port + offset)).collect(Collectors.joining(","));
    }

    /** Returns the JVM options with which a client finds the servers. */
    List<String> clientOptions() {
        return ports.size() == 1
                ? List.of("-Dservice.default.grouplist=" + addresses(1_000))
                : List.of("-Dregistry.type=raft", "-Dregistry.raft.serverAddr=" + addresses(0));
    }

    List<ProcessHandle> processes() {
        return Deployment.handles(servers);
    }

    @Override
    public void close() {
        reaper.close();
    }
}
