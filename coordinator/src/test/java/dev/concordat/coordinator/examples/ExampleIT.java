package dev.concordat.coordinator.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs two Python participants and a curl client against the executable jar. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExampleIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @SuppressWarnings("NullAway.Init") // set before all tests
    private Path directory;

    private final List<Process> started = new ArrayList<>();
    private final Http http = new Http(TIMEOUT);
    private final ProcessReaper reaper = ProcessReaper.start();
    private String coordinator = "";
    private String north = "";
    private String south = "";

    @BeforeAll
    void startCoordinator(@TempDir Path temporary) throws Exception {
        directory = temporary;
        assumeTrue(
                Stream.of("python3", "curl", "bash", "openssl").allMatch(ExampleIT::isInstalled),
                "needs python3, curl, bash and openssl");
        JavaProcess node = CoordinatorLauncher.small(
                        UnpackedJar.of(ROOT.resolve("coordinator/target/concordat-coordinator.jar")))
                .start(
                        CoordinatorNode.single("coordinator", directory.resolve("data")),
                        directory.resolve("coordinator.log"),
                        reaper);
        coordinator = node.url().toString();
        await().atMost(TIMEOUT).until(node::isReady);
        north = participant("north");
        south = participant("south");
        await().atMost(TIMEOUT)
                .until(() -> get(coordinator + "/v1/participants").contains("\"south\"")
                        && get(coordinator + "/v1/participants").contains("\"north\""));
    }

    @BeforeEach
    void restock() throws Exception {
        for (String name : List.of("north", "south")) {
            String script = "import sqlite3; sqlite3.connect('" + name
                    + ".db', isolation_level=None).execute('UPDATE stock SET items = 10')";
            assertThat(launch("restock", List.of("python3", "-c", script)).waitFor())
                    .isZero();
        }
        await().atMost(TIMEOUT).until(() -> get(north + "/").contains("\"inDoubt\": 0"));
    }

    @AfterAll
    void stop() throws InterruptedException {
        reaper.close();
        for (Process process : started) {
            process.destroy();
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void orderChangesBothParticipantsOrNeither() throws Exception {
        assertThat(order(3, 4, SECRET)).contains("\"status\":\"committed\"").endsWith("exit code 0");
        assertThat(get(north + "/")).contains("\"items\": 7");
        assertThat(get(south + "/")).contains("\"items\": 6");

        assertThat(order(1, 7, SECRET)).contains("south has 6 items left").endsWith("exit code 1");
        assertThat(order(1, 1, "another secret")).contains("invalid-signature").endsWith("exit code 1");
        assertThat(get(coordinator + "/v1/transactions?status=active")).contains("\"items\":[]");

        assertThat(order(7, 6, SECRET)).contains("\"status\":\"committed\"").endsWith("exit code 0");
        assertThat(get(north + "/")).contains("\"items\": 0");
        assertThat(get(south + "/")).contains("\"items\": 0");
    }

    @Test
    void conversationCallsShareOneBranchThatIsPreparedOnRequest() throws Exception {
        String transaction = newId();
        HttpResponse<String> first = reserve(signed(transaction, "1"), 2);
        HttpResponse<String> second = reserve(signed(transaction, "2"), 3);

        for (HttpResponse<String> response : List.of(first, second)) {
            assertThat(response.headers().firstValue("Concordat-Branches"))
                    .contains("\"1\";participant=\"north\";instance=\"" + instance() + "\"");
            assertThat(response.headers().firstValue("Concordat-Rules")).contains("single-transaction");
        }
        assertThat(reserve(signed(transaction, "3"), 6).body()).contains("north has 5 items left");
        assertThat(get(north + "/")).contains("\"items\": 10");

        assertThat(commit(transaction, receipt(first, "1") + receipt(second, "2")))
                .contains("\"status\":\"committed\"");
        assertThat(get(north + "/")).contains("\"items\": 5");
        assertThat(reserve(signed(transaction, "4"), 1).statusCode()).isEqualTo(409);
    }

    @Test
    void duplicatedOrLostCallAbortsTheCommit() throws Exception {
        String duplicated = newId();
        long receipt = receipt(reserve(signed(duplicated, "1"), 2), "1");
        assertThat(reserve(signed(duplicated, "1"), 2).statusCode()).isEqualTo(409);
        assertThat(commit(duplicated, receipt)).contains("vote-refused");

        String lost = newId();
        long received = receipt(reserve(signed(lost, "1"), 2), "1");
        reserve(signed(lost, "2"), 3);
        assertThat(commit(lost, received)).contains("lost-call");

        assertThat(get(north + "/")).contains("\"items\": 10");
    }

    @Test
    void participantRefusesUnsignedAlteredAndOldContexts() throws Exception {
        String context = context(newId(), "1");
        InstantSource earlier = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(-6));

        for (String refused : List.of(
                context,
                sign(context, InstantSource.system()).replace("branch=\"1\"", "branch=\"2\""),
                sign(context, earlier))) {
            HttpResponse<String> response = reserve(refused, 1);

            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.headers().firstValue("Concordat-Abort")).contains("\"invalid-signature\"");
        }
    }

    private static String newId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random).value();
    }

    private static String context(String transaction, String branch) {
        return "\"" + transaction + "\";timeout=20000;branch=\"" + branch
                + "\";prepare=on-request;rules=single-transaction;held-by=\"\";serial;name=\"Checkout.pay\"";
    }

    private static String signed(String transaction, String branch) {
        return sign(context(transaction, branch), InstantSource.system());
    }

    /** Signs with the starter's own code. */
    private static String sign(String context, InstantSource clock) {
        return new Signatures(List.of(SECRET), false, clock).sign("Concordat-Transaction", context);
    }

    private static long receipt(HttpResponse<String> response, String call) {
        String header = response.headers().firstValue(ReceiptsHeader.NAME).orElseThrow();
        return Objects.requireNonNull(
                ReceiptsHeader.parse(header, new BranchId(call)).get(new BranchId("1")));
    }

    private int instance() {
        return URI.create(north).getPort();
    }

    private HttpResponse<String> reserve(String context, int items) throws Exception {
        return post(north + "/reserve", "{\"items\":" + items + "}", "Concordat-Transaction", context);
    }

    private String commit(String transaction, long total) throws Exception {
        return post(
                        coordinator + "/v1/transactions/" + transaction + "/commit",
                        "{\"branches\":[{\"branch\":\"1\",\"participant\":\"north\",\"instance\":\"" + instance()
                                + "\"}]}",
                        ReceiptsHeader.NAME,
                        ReceiptsHeader.format(Map.of(new BranchId("1"), total), null))
                .body();
    }

    /** Sends the body in chunks, as Spring's clients do. */
    private HttpResponse<String> post(String url, String body, String header, String value) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .headers("Content-Type", "application/json", header, value)
                .POST(HttpRequest.BodyPublishers.fromPublisher(HttpRequest.BodyPublishers.ofString(body)));
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String participant(String name) throws IOException {
        int port = Ports.free();
        launch(
                name,
                List.of(
                        "python3",
                        ROOT.resolve("docs/examples/participant.py").toString(),
                        name,
                        String.valueOf(port),
                        directory.resolve(name + ".db").toString(),
                        coordinator));
        return "http://127.0.0.1:" + port;
    }

    /** Returns the script's output, followed by its exit code. */
    private String order(int fromNorth, int fromSouth, String secret) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                "bash",
                ROOT.resolve("docs/examples/full-contract.sh").toString(),
                String.valueOf(fromNorth),
                String.valueOf(fromSouth));
        builder.environment()
                .putAll(Map.of(
                        "COORDINATOR", coordinator, "NORTH", north, "SOUTH", south, "TRANSACTION_SECRET", secret));
        Path output = Files.createTempFile(directory, "order", ".txt");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        started.add(process);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return Files.readString(output) + "exit code " + process.exitValue();
    }

    private Process launch(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("TRANSACTION_SECRET", SECRET);
        started.add(builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start());
        return started.getLast();
    }

    private String get(String url) throws IOException, InterruptedException {
        return http.get(URI.create(url)).body();
    }

    private static boolean isInstalled(String program) {
        return List.of(System.getenv().getOrDefault("PATH", "").split(":")).stream()
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}
