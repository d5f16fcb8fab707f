package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Pause;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.internal.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a cut for a consistent backup of the participants' databases. */
@Command(
        name = "snapshot",
        description = {
            "take consistent snapshots of the services' databases, for pg_dump",
            "Holds them until the timeout or Ctrl-C. With several clusters, name all of them in --coordinator."
        })
final class CutCommand implements ShellCommand {

    @Parameters(
            paramLabel = "PARTICIPANT",
            split = ",",
            description = "the services (all that are running and consent)")
    private List<String> participants = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "how long to hold the snapshots (5m); at most 1h with an operator's token")
    private String timeout = "5m";

    @Option(
            names = "--restore-point",
            paramLabel = "NAME",
            description = "create a restore point in every server instead, and print its full name")
    private @Nullable String restorePoint;

    @Override
    public Verdict run(Session session) {
        return run(session, new CutClient(session.coordinators(), List.of()));
    }

    @Override
    public Verdict run(Sessions sessions) {
        Map<String, Session> others = new TreeMap<>(sessions.byCluster());
        String first = sessions.byCluster().keySet().iterator().next();
        others.remove(first);
        return run(
                sessions.overall(),
                new CutClient(
                        sessions.of(first).coordinators(),
                        others.values().stream().map(Session::coordinators).toList()));
    }

    private Verdict run(Session session, CutClient client) {
        CutView cut = client.take(
                participants.isEmpty() ? List.of(CutRequest.ALL) : participants, parseTimeout(), restorePoint);
        if (participants.isEmpty()) {
            session.err()
                    .println(
                            "Only " + String.join(", ", cut.participants())
                                    + " are included. Name the participants to get an error if one is down or has not consented.");
        }
        if (restorePoint != null) {
            session.print(cut, () -> restorePointText(cut));
        } else {
            hold(session, client, cut);
        }
        return Verdict.CLEAN;
    }

    private Duration parseTimeout() {
        try {
            return DurationText.parse(timeout);
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure("--timeout is not a duration", "Write it like 90s or 10m");
        }
    }

    private static void hold(Session session, CutClient client, CutView cut) {
        Runnable release = () -> {
            try {
                client.release(cut);
            } catch (ClientFailure failure) {
                session.err().println("The snapshots stay open until their timeout. " + failure.getMessage());
            }
        };
        Thread onSignal = new Thread(release, "release-cut");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            session.print(cut, () -> snapshotText(cut));
            Pause.sleep(cut.timeout());
        } finally {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        }
        release.run();
    }

    private static String snapshotText(CutView cut) {
        return table(
                        cut,
                        "PG_DUMP ARGUMENT",
                        snapshot -> snapshot.export() == null
                                ? "none: only PostgreSQL exports snapshots"
                                : "--snapshot=" + snapshot.export())
                + "\nHolding the snapshots for " + cut.timeout().toSeconds()
                + " s. Press Ctrl-C when every pg_dump has finished.\n";
    }

    private static String restorePointText(CutView cut) {
        return table(cut, "WAL POSITION", DatabaseSnapshot::handle)
                + "\nRecover every server with: recovery_target_name = '" + cut.restorePoint() + "'\n";
    }

    private static Table table(CutView cut, String heading, Function<DatabaseSnapshot, String> value) {
        Table table = new Table("PARTICIPANT", "DATABASE", heading);
        cut.snapshots()
                .forEach(snapshot -> table.addRow(
                        snapshot.participant(),
                        Objects.requireNonNullElse(snapshot.name(), snapshot.database()),
                        value.apply(snapshot)));
        return table;
    }
}
