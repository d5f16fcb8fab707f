package dev.concordat.verification.chaos.oracle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Exports a run's histories for external checkers: {@code history} for the coordinator API, with one independent
 * register per transaction, and {@code bank} for the transfers. Each is written as EDN and as JSON, one operation per
 * line.
 */
public final class HistoryFiles {

    private HistoryFiles() {}

    /** Writes {@code history.edn} and {@code history.jsonl}. */
    public static void writeApi(Path directory, History history) throws IOException {
        write(directory, "history", JepsenHistory.calls(history.all().values()));
    }

    /** Writes {@code bank.edn} and {@code bank.jsonl}, with accounts as in Jepsen's bank workload. */
    public static void writeBank(Path directory, List<Transfer> transfers, List<QuiescentAudit.BalanceRead> reads)
            throws IOException {
        List<JepsenHistory.Call> calls = new ArrayList<>();
        for (Transfer each : transfers) {
            calls.add(new JepsenHistory.Call(
                    each.invokedNanos(),
                    each.returnedNanos(),
                    type(each.outcome()),
                    "transfer",
                    value(each),
                    value(each),
                    "transfer"));
        }
        reads.forEach(balanceRead -> calls.add(new JepsenHistory.Call(
                balanceRead.atNanos(), balanceRead.atNanos(), "ok", "read", null, balanceRead.cents(), "databases")));
        write(directory, "bank", calls);
    }

    private static String type(Transfer.Outcome outcome) {
        return switch (outcome) {
            case MOVED -> "ok";
            case NOT_MOVED -> "fail";
            case UNKNOWN -> "info";
        };
    }

    private static Map<Object, Object> value(Transfer transfer) {
        Map<Object, Object> value = new LinkedHashMap<>();
        value.put(new JepsenHistory.Keyword("from"), transfer.from());
        value.put(new JepsenHistory.Keyword("to"), transfer.to());
        value.put(new JepsenHistory.Keyword("amount"), transfer.cents());
        return value;
    }

    private static void write(Path directory, String name, List<JepsenHistory.Call> calls) throws IOException {
        List<JepsenHistory.Event> events = JepsenHistory.events(calls);
        Files.write(directory.resolve(name + ".edn"), JepsenHistory.edn(events));
        Files.write(directory.resolve(name + ".jsonl"), JepsenHistory.json(events));
    }
}
