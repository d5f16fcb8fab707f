package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.Evidence;
import dev.concordat.coordinator.cli.audit.rules.FenceRow;
import dev.concordat.coordinator.cli.audit.rules.LostDecision;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reports each transaction whose decision is lost, with the SQL that completes it. */
final class LostReport {

    private final Evidence evidence;
    private final @Nullable Instant lostUntil;
    private final Map<String, String> urls;
    private final List<LostDecision> losses;
    private final List<String> gaps;

    /**
     * Creates the report.
     *
     * @param lostUntil null if no decision can have been lost
     * @param urls the database URLs, in a form that is safe to print
     * @param listed the branch lists from the initiators' logs
     */
    LostReport(
            Evidence evidence,
            @Nullable Instant lostUntil,
            Map<String, String> urls,
            Map<TransactionId, Set<String>> listed) {
        this.evidence = evidence;
        this.lostUntil = lostUntil;
        this.urls = urls;
        this.losses = LostDecision.of(evidence).stream()
                .map(lostDecision -> lostDecision.withListed(listed.get(lostDecision.transaction())))
                .toList();
        this.gaps = evidence.databases().stream()
                .flatMap(reading -> reading.gaps().stream())
                .toList();
    }

    Verdict verdict() {
        return losses.isEmpty() && gaps.isEmpty() ? Verdict.CLEAN : Verdict.WARNINGS;
    }

    String text() {
        return lossesText()
                + gaps.stream()
                        .map(gap -> Paragraph.of("INCOMPLETE: " + gap + ".", ""))
                        .collect(Collectors.joining());
    }

    private String lossesText() {
        if (lostUntil == null) {
            return "The cluster was never restored from a backup, and its log has no recorded start: nothing is lost.\n";
        }
        String intro = "The cluster has a new or restored log. For unknown transactions created up to " + lostUntil
                + ", no outcome is presumed. ";
        if (losses.isEmpty()) {
            return Paragraph.of(intro + "None of them is prepared in " + databases() + ".", "");
        }
        StringBuilder text = new StringBuilder(Paragraph.of(
                intro
                        + "These are still prepared, and hold their locks until you commit or roll them back. A"
                        + " fence row in any database determines the outcome, so this report is valid only if every"
                        + " participant's database is among " + databases()
                        + ". It also needs the logs of all initiators as --log:"
                        + " only their 'left out' lines show the branches that a commit excluded, such as those of lost calls.",
                ""));
        losses.forEach(lostDecision -> text.append("\n").append(text(lostDecision)));
        return text.toString();
    }

    private String databases() {
        return String.join(", ", urls.keySet());
    }

    private static String text(LostDecision lostDecision) {
        String explanation = switch (lostDecision.outcome()) {
            case COMMITTED ->
                "was COMMITTED: " + rows(lostDecision, true)
                        + ". Commit the rest, except for branches that were left out.";
            case ABORTED ->
                "was ABORTED: " + rows(lostDecision, false) + ", and none is committed. Roll back the rest.";
            case OPEN ->
                (lostDecision.hasSteps()
                                ? "is a SAGA whose open steps are in effect. None is confirmed, and it cannot be resumed."
                                : "took effect NOWHERE.")
                        + " Check what the initiator returned to its caller. If it reported a"
                        + " commit, commit all branches that were not left out. Otherwise roll all of them back."
                        + " Do the same in every database.";
            case UNKNOWN ->
                "has an UNKNOWN outcome: it is older than the fence retention, so the row of a committed branch"
                        + " may have been purged. Check the data of every participant and the initiator's log,"
                        + " then commit or roll back to match.";
        };
        StringBuilder text =
                new StringBuilder(Paragraph.of("transaction " + lostDecision.transaction() + " " + explanation, ""));
        for (PreparedBranch branch : lostDecision.prepared()) {
            text.append("  in ")
                    .append(branch.database())
                    .append(", branch ")
                    .append(branch.name().branch())
                    .append(" of ")
                    .append(branch.name().participant())
                    .append(", prepared ")
                    .append(branch.age().toSeconds())
                    .append(lostDecision.isLeftOut(branch) ? " s ago, left out:\n" : " s ago:\n");
            statements(lostDecision, branch).values().forEach(sql -> text.append(sql.indent(4)));
            lostDecision
                    .blockerOf(branch)
                    .ifPresent(blocker -> text.append("    -- To cancel this step, run lost again after branch "
                            + blocker.name().branch() + " has ended.\n"));
        }
        return text.toString();
    }

    /** Returns the SQL of each action that the evidence permits. */
    private static Map<String, String> statements(LostDecision lostDecision, PreparedBranch branch) {
        Map<String, String> statements = new LinkedHashMap<>();
        if (!lostDecision.isLeftOut(branch) && lostDecision.outcome() != LostDecision.Outcome.ABORTED) {
            statements.put("commit", LostDecision.statement(branch, true));
        }
        if (lostDecision.mayRollBack(branch) && lostDecision.blockerOf(branch).isEmpty()) {
            statements.put("rollback", LostDecision.statement(branch, false));
        }
        return statements;
    }

    private static String rows(LostDecision lostDecision, boolean work) {
        return lostDecision.evidence().stream()
                .filter(row -> row.isWork() == work)
                .map(row ->
                        "branch " + row.name().branch() + " of " + row.name().participant() + " is "
                                + (work ? "committed" : "aborted") + " in " + row.database())
                .collect(Collectors.joining(", "));
    }

    String json() {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("cluster", evidence.cluster());
        if (lostUntil != null) {
            root.put("lostUntil", lostUntil.toString());
        }
        gaps.forEach(root.putArray("incomplete")::add);
        var transactions = root.putArray("transactions");
        losses.forEach(lostDecision -> describe(transactions.addObject(), lostDecision));
        return root.toPrettyString();
    }

    private void describe(ObjectNode node, LostDecision lostDecision) {
        node.put("transaction", lostDecision.transaction().value());
        node.put("outcome", lostDecision.outcome().name().toLowerCase(Locale.ROOT));
        var rows = node.putArray("evidence");
        for (FenceRow row : lostDecision.evidence()) {
            rows.addObject()
                    .put("database", row.database())
                    .put("branch", row.name().branch().value())
                    .put("participant", row.name().participant().value())
                    .put("kind", row.isWork() ? "work" : "tombstone");
        }
        var prepared = node.putArray("prepared");
        for (PreparedBranch branch : lostDecision.prepared()) {
            ObjectNode item = prepared.addObject()
                    .put("database", branch.database())
                    .put("url", urls.getOrDefault(branch.database(), ""))
                    .put("branch", branch.name().branch().value())
                    .put("participant", branch.name().participant().value())
                    .put("ageSeconds", branch.age().toSeconds())
                    .put("leftOut", lostDecision.isLeftOut(branch));
            if (branch.messages() != null) {
                item.put("messages", branch.messages().count());
            } else if (branch.tcc() != null) {
                item.put("tcc", branch.tcc().method());
            } else {
                item.put("gid", branch.gid());
            }
            statements(lostDecision, branch).forEach(item::put);
            lostDecision
                    .blockerOf(branch)
                    .ifPresent(blocker ->
                            item.put("waitsFor", blocker.name().branch().value()));
        }
    }
}
