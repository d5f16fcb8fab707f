package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Runs the example of a plain REST caller against the sample's banks. */
@ExtendWith(SampleExtension.class)
class OrderScriptIT {

    private static final Path SCRIPT =
            Path.of(System.getProperty("test.repository", "../../.."), "docs/examples/order.sh");

    private record Result(int exitCode, String output) {}

    @BeforeAll
    static void requireJq() throws IOException, InterruptedException {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v jq").start().waitFor() == 0, "jq is not installed");
    }

    @Test
    void paysAtBothBanks(Sample sample) throws Exception {
        List<Long> before = balances(sample);

        Result result = order(sample, "10.00", sample.stack().bankB().url().toString());

        assertThat(result.exitCode()).as(result.output()).isZero();
        sample.expectNoRecord(JsonMapper.shared()
                .readTree(result.output())
                .path("transaction")
                .asString());
        sample.assertSettled();
        assertThat(balances(sample)).containsExactly(before.get(0) - 1_000, before.get(1) + 1_000);
    }

    @Test
    void failsAndPaysNothingIfTheSecondCallFails(Sample sample) throws Exception {
        List<Long> before = balances(sample);

        Result result = order(sample, "10.00", sample.stack().bankB().url() + "/nowhere");

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("the order is aborted");
        sample.assertSettled();
        assertThat(balances(sample)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "kept;transaction=\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";call=\"c1\""})
    void abortsAfterASuccessWithoutTheStarterOrFromACache(String decision, Sample sample) throws Exception {
        List<Long> before = balances(sample);
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Concordat-Call", decision);
            exchange.sendResponseHeaders(200, -1);
        });
        other.start();
        try {
            Result result = order(
                    sample, "10.00", "http://127.0.0.1:" + other.getAddress().getPort());

            assertThat(result.exitCode()).isOne();
            assertThat(result.output()).contains("did not participate", "may remain");
        } finally {
            other.stop(0);
        }
        sample.assertSettled();
        assertThat(balances(sample)).isEqualTo(before);
    }

    private static List<Long> balances(Sample sample) {
        return List.of(sample.ledgers().balance(0, 7), sample.ledgers().balance(1, 12));
    }

    private static Result order(Sample sample, String amount, String bankB) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", SCRIPT.toString(), amount).redirectErrorStream(true);
        builder.environment()
                .put(
                        "COORDINATOR",
                        sample.stack().coordinators().getLast().url().toString());
        builder.environment().put("BANK_A", sample.stack().bankA().url().toString());
        builder.environment().put("BANK_B", bankB);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
