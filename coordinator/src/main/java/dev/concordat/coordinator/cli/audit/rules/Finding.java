package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One finding of the audit.
 *
 * @param subject what the finding concerns
 * @param age how long the condition has existed; null if that is not meaningful
 */
public record Finding(
        Severity severity, Subject subject, @Nullable Duration age, Description description) {

    /** The wait after which an in-doubt branch causes a warning. */
    public static final Duration OVERDUE_AFTER = Duration.ofSeconds(60);

    /**
     * Identifies a finding, so that the same finding in two passes has an equal subject.
     *
     * @param database null if it concerns none or several
     * @param transaction null if it concerns a database
     */
    public record Subject(
            Rule rule,
            @Nullable String database,
            @Nullable TransactionId transaction,
            @Nullable String branch,
            @Nullable String participant) {}

    static Finding of(
            Severity severity, Rule rule, BranchName name, @Nullable String database, Description description) {
        return new Finding(severity, subject(rule, name, database), null, description);
    }

    /** Creates a finding for a waiting branch, which is only in doubt while it is recent. */
    static Finding waiting(
            Rule rule, BranchName name, @Nullable String database, Duration age, Description description) {
        Severity severity = age.compareTo(OVERDUE_AFTER) < 0 ? Severity.IN_DOUBT : Severity.WARNING;
        return new Finding(severity, subject(rule, name, database), age, description);
    }

    static Finding waiting(Rule rule, PreparedBranch branch, Description description) {
        return waiting(rule, branch.name(), branch.database(), branch.age(), description);
    }

    private static Subject subject(Rule rule, BranchName name, @Nullable String database) {
        return new Subject(
                rule,
                database,
                name.transaction(),
                name.branch().value(),
                name.participant().value());
    }

    public String text() {
        return description.text();
    }

    public String next() {
        return description.next();
    }

    /**
     * The description of a finding.
     *
     * @param text sentences that describe the observation
     * @param next sentences that describe the next step; empty if there is none
     * @param command the command of this jar to run; empty if none is needed
     * @param cause equal for all findings with a common cause, such as a participant's error; may be empty
     */
    public record Description(String text, String next, List<String> command, String cause) {

        /** A placeholder that the user must replace in a copied command; it is rejected if unchanged. */
        public static final String REASON_PLACEHOLDER = "SAY WHAT YOU SAW";

        public Description {
            command = List.copyOf(command);
        }

        Description(String text, String next) {
            this(text, next, List.of(), "");
        }

        Description withCommand(String... arguments) {
            return new Description(text, next, List.of(arguments), cause);
        }

        Description withCause(@Nullable String reason) {
            return new Description(text, next, command, reason == null ? "" : reason);
        }
    }
}
