package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.json.JsonMapper;

/** Runs the example of a plain REST caller against the sample's banks. */
@ExtendWith(SampleExtension.class)
class OrderScriptIT {

    private static final Path SCRIPT =
            Path.of(System.getProperty("test.repository", "../.."), "docs/examples/order.sh");

    private record Result(int exitCode, String output) {}

    @BeforeAll
    static void requireJq() throws IOException, InterruptedException {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v jq").start().waitFor() == 0, "jq is not installed");
    }

    @Test
    void paysAtBothBanks(Sample sample) throws Exception {
        List<Long> before = balances(sample);

        Result result = order(sample, "10.00", "");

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

        Result result = order(sample, "10.00", "/nowhere");

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("the order is aborted");
        sample.assertSettled();
        assertThat(balances(sample)).isEqualTo(before);
    }

    private static List<Long> balances(Sample sample) {
        return List.of(sample.ledgers().balance(0, 7), sample.ledgers().balance(1, 12));
    }

    private static Result order(Sample sample, String amount, String pathAtBankB) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", SCRIPT.toString(), amount).redirectErrorStream(true);
        builder.environment()
                .put(
                        "COORDINATOR",
                        sample.stack().coordinators().getLast().url().toString());
        builder.environment().put("BANK_A", sample.stack().bankA().url().toString());
        builder.environment().put("BANK_B", sample.stack().bankB().url() + pathAtBankB);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
