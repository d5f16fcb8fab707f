package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.UndecidedTransactions.BranchRef;
import dev.concordat.coordinator.cli.audit.rules.Steps;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats one transaction as human-readable text. */
final class TransactionText {

    private TransactionText() {}

    static String of(TransactionView view, Instant now, Invocation invocation) {
        return of(view, List.of(), now, invocation);
    }

    /** Also names the branches that the commit is known to have omitted. */
    static String of(TransactionView view, List<BranchRef> unlisted, Instant now, Invocation invocation) {

        StringBuilder text = new StringBuilder((view.saga() == null ? "transaction " : "saga ") + view.transaction()
                + (view.name() == null ? "" : " (" + Printable.of(view.name()) + ")")
                + "  " + status(view).toUpperCase(java.util.Locale.ROOT)
                + (view.reason() == null ? "" : ", " + view.reason())
                + (view.label() == null ? "" : "\nLabel: " + Printable.of(view.label()))
                + (view.participants() == null || view.participants().isEmpty()
                        ? ""
                        : "\nHad work at: " + Printable.of(String.join(", ", view.participants())))
                + (view.cause() == null ? "" : "\nCause: " + Printable.of(view.cause()))
                + "\n" + Advice.describeState(view) + "\n");
        unlisted.forEach(
                branch -> text.append(Printable.of("Branch " + branch.branch() + " of " + branch.participant()))
                        .append(" was rolled back, because the commit omitted it.\n"));
        text.append("begun ").append(relativeTime(view.createdAt(), now));
        if (view.initiator() != null) {
            text.append(" by ").append(Printable.of(view.initiator()));
        }
        if (view.suspendedAt() != null) {
            text.append(", suspended ").append(relativeTime(view.suspendedAt(), now));
        }
        if (view.decidedAt() != null) {
            text.append(", decided ").append(relativeTime(view.decidedAt(), now));
        }
        if (view.completedAt() != null) {
            text.append(", complete ").append(relativeTime(view.completedAt(), now));
        }
        text.append("\n\n").append(branches(view, now));
        view.branches().stream()
                .filter(branch -> branch.lastError() != null && ParticipantBacklog.isOpen(branch))
                .forEach(branch -> text.append("\n")
                        .append(Paragraph.of("Branch " + title(branch) + ", last error: " + branch.lastError(), "")));
        return text.append("\n")
                .append(timeline(view, now))
                .append(NextStep.formatAll(Advice.of(view, !unlisted.isEmpty(), now), invocation))
                .toString();
    }

    /** Returns the status for people, to whom a suspended saga is not active. */
    static String status(TransactionView view) {
        return view.suspendedAt() == null ? view.status() : SagaView.SUSPENDED;
    }

    /** Formats a transaction that only its services have reported. */
    static String ofOpen(UndecidedTransactions.Transaction open, Instant now, Invocation invocation) {
        NextStep abort = NextStep.of(
                "Its initiator decides, or it times out. To release its locks now, which fails a running initiator:",
                "abort",
                open.transaction());
        return "transaction " + open.transaction() + "  OPEN\nNothing is decided yet.\n" + open.describe(now) + "\n"
                + NextStep.formatAll(List.of(abort), invocation);
    }

    private static String branches(TransactionView view, Instant now) {
        if (view.branches().isEmpty()) {
            return "no branches\n";
        }
        Table table = Table.uncut("branch", "participant", "vote", "state", ">attempts", "next attempt");
        view.branches().stream()
                .sorted(Comparator.comparing(branch -> view.saga() == null && !ParticipantBacklog.isOpen(branch)))
                .forEach(branch -> table.addRow(
                        branch.name() != null
                                ? title(branch)
                                : branch.branch() + (Steps.isStep(branch) ? " (step)" : ""),
                        branch.participant(),
                        branch.vote() == null || branch.stepState() != null ? "-" : branch.vote(),
                        Objects.requireNonNullElse(branch.stepState(), branch.state()),
                        branch.attempts(),
                        nextAttempt(view, branch, now)));
        return table.toString();
    }

    /** Returns a step's name together with the id that commands need, or else the id alone. */
    static String title(BranchView branch) {
        return branch.name() == null ? branch.branch() : branch.name() + " (" + branch.branch() + ")";
    }

    /** Replaces a text that is the id of a named step. */
    private static String withTitle(TransactionView view, String text) {
        return view.branches().stream()
                .filter(branch -> branch.branch().equals(text))
                .findFirst()
                .map(TransactionText::title)
                .orElse(text);
    }

    private static String nextAttempt(TransactionView view, BranchView branch, Instant now) {
        if (branch.waitsFor() != null) {
            return "after branch " + withTitle(view, branch.waitsFor());
        }
        @Nullable Instant nextAttempt = branch.nextAttemptAt();
        if (!ParticipantBacklog.isOpen(branch) || nextAttempt == null) {
            return ParticipantBacklog.isHazard(branch) ? "by an operator only" : "-";
        }
        return nextAttempt.isAfter(now) ? "in " + Ages.since(now, nextAttempt) : "now";
    }

    private static String timeline(TransactionView view, Instant now) {
        Table table = Table.uncut("when", ">ago", "what");
        view.timeline()
                .forEach(event -> table.addRow(
                        event.at().truncatedTo(ChronoUnit.SECONDS),
                        Ages.since(event.at(), now),
                        event.event()
                                + (event.detail() == null
                                        ? ""
                                        : ": " + withTitle(view, withReasonOnce(event.detail())))));
        return table.toString();
    }

    /** Versions up to 0.9 have stored this reason twice. */
    private static String withReasonOnce(String detail) {
        return detail.replaceFirst("^requested: (?=requested: )", "");
    }

    private static String relativeTime(Instant time, Instant now) {
        return time.isAfter(now) ? "just now" : Ages.since(time, now) + " ago";
    }
}
