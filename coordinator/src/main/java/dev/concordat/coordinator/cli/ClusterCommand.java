package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** Shows the cluster's nodes. */
@Command(name = "cluster", description = "show the nodes: leader, availability, builds, disks, clocks")
final class ClusterCommand implements ShellCommand {

    private static final long GIGABYTE = 1L << 30;
    private static final long MEGABYTE = 1L << 20;

    @Override
    public Verdict run(Session session) {
        ClusterReading cluster = ClusterSurvey.of(session.coordinators(), true);
        List<ClusterFinding> findings = ClusterChecks.checkNodes(cluster, session.now());
        session.print(
                cluster, () -> text(cluster, session.now()) + ClusterReport.findings(findings, session.invocation()));
        return ClusterReport.verdict(findings);
    }

    static String text(ClusterReading cluster, Instant now) {
        Table table = new Table("node", "role", "state", "url", "build", ">disk free", ">clock", ">last contact");
        cluster.nodes().forEach(node -> {
            ClusterReading.@Nullable Build build = cluster.builds().get(node.node());
            table.addRow(
                    node.node(),
                    node.role(),
                    node.state(),
                    Objects.requireNonNullElse(node.url(), "-"),
                    build == null ? "-" : build.build(),
                    disk(node.diskFree()),
                    node.clockAhead() == null ? "-" : offset(node.clockAhead().toSeconds()),
                    node.lastContactAt() == null ? "-" : Ages.since(node.lastContactAt(), now));
        });
        return ClusterReport.headline(cluster) + "\n\n" + table;
    }

    private static String disk(@Nullable Long free) {
        if (free == null || free < 0) {
            return "-";
        }
        return free < GIGABYTE ? free / MEGABYTE + " MB" : free / GIGABYTE + " GB";
    }

    private static String offset(long seconds) {
        return Math.abs(seconds) <= 1 ? "right" : (seconds > 0 ? "+" : "") + seconds + " s";
    }
}
