package dev.concordat.participant.internal.transaction.demarcation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the table of combinations from the rules. {@code -Dcombinations.write} updates the page. */
class CombinationsTableTest {

    private static final Path PAGE = Path.of("../../docs/using/transactions.md");
    private static final Pattern TABLE = Pattern.compile("(?<=CombinationsTableTest -->\n)(\\|.*\n)+");
    private static final TransactionId ID = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);

    private record Attribute(String name, UnaryOperator<GlobalTransactionOptions> setter) {}

    private static final List<Attribute> ATTRIBUTES = List.of(
            new Attribute("`locks`", options -> options.withLocks("a")),
            new Attribute("`idempotencyKey`", options -> options.withIdempotencyKey("key")),
            new Attribute("`saga`", GlobalTransactionOptions::withSaga),
            new Attribute("`resume`", options -> options.withResume(ID)),
            new Attribute("`snapshot`", options -> options.withSnapshot("bank")),
            new Attribute("`prepare`", options -> options.withPrepare(Prepare.ON_REQUEST)),
            new Attribute("`timeout`", options -> options.withTimeout(Duration.ofSeconds(1))));

    @Test
    void pageShowsTheRules() throws IOException {
        String table =
                "| attribute | conflicts with | can join | `SUPPORTS` without a transaction |\n|---|---|---|---|\n"
                        + ATTRIBUTES.stream().map(CombinationsTableTest::row).collect(Collectors.joining());
        if (System.getProperty("combinations.write") != null) {
            Files.writeString(PAGE, TABLE.matcher(Files.readString(PAGE)).replaceFirst(table));
        }

        assertThat(TABLE.matcher(Files.readString(PAGE)).results().map(found -> found.group()))
                .containsExactly(table);
    }

    private static String row(Attribute attribute) {
        GlobalTransactionOptions options = attribute.setter().apply(GlobalTransactionOptions.DEFAULTS);
        String conflicts = ATTRIBUTES.stream()
                .filter(other ->
                        !OptionRules.conflicts(other.setter().apply(options)).isEmpty())
                .map(Attribute::name)
                .collect(Collectors.joining(", "));
        return "| %s | %s | %s | %s |\n"
                .formatted(
                        attribute.name(),
                        conflicts,
                        joins(options),
                        isAccepted(options.withPropagation(Propagation.SUPPORTS), CallerState.NONE)
                                ? "ignored"
                                : "rejected");
    }

    private static String joins(GlobalTransactionOptions options) {
        List<String> callers = Stream.of(CallerState.values())
                .filter(caller -> caller != CallerState.NONE && isAccepted(options, caller))
                .map(caller -> "a " + caller.name().toLowerCase(Locale.ROOT))
                .toList();
        if (callers.size() < CallerState.values().length - 1) {
            return callers.isEmpty() ? "no" : "only " + String.join(" or ", callers);
        }
        return OptionRules.conflicts(options.withPropagation(Propagation.MANDATORY)).stream()
                        .findFirst()
                        .isPresent()
                ? "yes, but is ignored"
                : "yes";
    }

    private static boolean isAccepted(GlobalTransactionOptions options, CallerState caller) {
        return catchThrowable(() -> OptionRules.plan(options, caller)) == null;
    }
}
