package dev.concordat.coordinator.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.TransactionReader;
import java.io.PrintStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a command works with.
 *
 * @param json whether one document is wanted instead of text
 * @param err for progress, and for what is said before something is done
 */
record Session(
        Coordinators coordinators,
        Invocation invocation,
        boolean json,
        InstantSource clock,
        PrintStream out,
        PrintStream err) {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .changeDefaultPropertyInclusion(usual -> usual.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    TransactionReader transactions() {
        return new TransactionReader(coordinators);
    }

    Instant now() {
        return clock.instant();
    }

    /** Prints a result, in the form that is wanted. */
    void print(Object document, Supplier<String> text) {
        out.print(json ? JSON.writeValueAsString(document) + "\n" : text.get());
        out.flush();
    }
}
