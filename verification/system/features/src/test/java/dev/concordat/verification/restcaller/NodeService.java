package dev.concordat.verification.restcaller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A Node.js process that reaches its database and the coordinator through relays, which can kill it at a given message. */
final class NodeService implements AutoCloseable {

    static final String SECRET = "0123456789abcdef0123456789abcdef";

    /** A message that never arrives. The example writes SQL in lower case, and PostgreSQL confirms it in upper case. */
    enum Moment {
        BEFORE_PREPARE("prepare transaction"),
        AFTER_PREPARE("PREPARE TRANSACTION"),
        AFTER_REPORT("HTTP/1.1 204"),
        BEFORE_COMMIT("commit prepared"),
        AFTER_COMMIT("COMMIT PREPARED"),
        BEFORE_ROLLBACK("rollback prepared"),
        AFTER_ROLLBACK("ROLLBACK PREPARED");

        private final String text;

        Moment(String text) {
            this.text = text;
        }
    }

    private record Fault(Moment moment, boolean kills) {}

    private final int port = Ports.free();
    private final ProcessReaper reaper = ProcessReaper.start();
    private final TcpRelay toDatabase;
    private final TcpRelay toCoordinator;
    private final ProcessBuilder command;
    private final Path log;
    private @Nullable Process process;
    private @Nullable Fault fault;

    NodeService(NpmProject project, String script, String participant, Database database) throws IOException {
        toDatabase = relay(URI.create(database.url().substring("jdbc:".length())));
        toCoordinator = relay(SharedServers.shared().coordinator());
        log = Files.createDirectories(Path.of("target/site-logs")).resolve(participant + "-" + port + ".log");
        command = new ProcessBuilder("node", script)
                .directory(project.directory().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        String url = "postgresql://%s:%s@127.0.0.1:%d/%s"
                .formatted(database.user(), database.password(), toDatabase.port(), database.name());
        environment().put("PARTICIPANT_NAME", participant);
        environment().put("PORT", String.valueOf(port));
        environment().put("DATABASE_URL", url);
        environment().put("COORDINATOR_URLS", toCoordinator.url().toString());
        environment().put("TRANSACTION_SECRET", "an-earlier-secret-that-no-caller-uses," + SECRET);
    }

    Map<String, String> environment() {
        return command.environment();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    void start() throws IOException {
        assertThat(tryStart()).contains("Listening");
    }

    /** Returns the output once the process listens or has exited. */
    String tryStart() throws IOException {
        Process started = launch();
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> !started.isAlive() || Files.readString(log).contains("Listening"));
        return Files.readString(log);
    }

    synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    synchronized void kill() {
        Objects.requireNonNull(process).destroyForcibly().onExit().join();
    }

    synchronized void killAt(Moment moment) {
        fault = new Fault(moment, true);
    }

    synchronized void disconnectAt(Moment moment) {
        fault = new Fault(moment, false);
    }

    void awaitFault() {
        await().atMost(ServiceProcess.LIMIT).until(this::hasNoPendingFault);
    }

    @Override
    public void close() {
        reaper.close();
        toDatabase.close();
        toCoordinator.close();
    }

    private synchronized Process launch() throws IOException {
        process = command.start();
        reaper.register(process);
        return process;
    }

    private synchronized boolean hasNoPendingFault() {
        return fault == null;
    }

    private synchronized boolean forward(byte[] chunk) throws IOException {
        Fault due = fault;
        if (due == null || !TcpRelay.text(chunk).contains(due.moment.text)) {
            return true;
        }
        fault = null;
        if (due.kills) {
            kill();
        }
        throw new IOException("the test breaks this connection");
    }

    private TcpRelay relay(URI target) {
        return TcpRelay.to(TcpRelay.addressOf(target), connection -> new TcpRelay.Hook() {
            @Override
            public boolean onRequest(byte[] chunk) throws IOException {
                return forward(chunk);
            }

            @Override
            public boolean onResponse(byte[] chunk) throws IOException {
                return forward(chunk);
            }
        });
    }
}
