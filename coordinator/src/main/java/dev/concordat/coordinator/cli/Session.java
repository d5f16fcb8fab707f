package dev.concordat.coordinator.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.TransactionReader;
import java.io.PrintStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The context in which a command runs.
 *
 * @param json whether to print one JSON document instead of text
 * @param err for progress, and for notices before an action
 */
record Session(
        ClusterClient coordinators,
        Invocation invocation,
        boolean json,
        InstantSource clock,
        PrintStream out,
        PrintStream err) {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .changeDefaultPropertyInclusion(defaults -> defaults.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    TransactionReader transactions() {
        return new TransactionReader(coordinators);
    }

    Instant now() {
        return clock.instant();
    }

    /** Returns the document as a JSON object whose first field names its cluster. */
    static ObjectNode withClusterField(String cluster, Object document) {
        ObjectNode fields = JSON.valueToTree(document);
        return JSON.createObjectNode().put("cluster", cluster).setAll(fields);
    }

    /** Prints a result in the requested format. */
    void print(Object document, Supplier<String> text) {
        out.print(json ? JSON.writeValueAsString(document) + "\n" : text.get());
        out.flush();
    }
}
