package dev.concordat.coordinator.cli.audit.judgement;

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
        Severity severity, Subject subject, @Nullable Duration age, Words words) {

    /** The wait after which an in-doubt branch causes a warning. */
    public static final Duration LONG = Duration.ofSeconds(60);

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

    static Finding of(Severity severity, Rule rule, BranchName name, @Nullable String database, Words words) {
        return new Finding(severity, subject(rule, name, database), null, words);
    }

    /** Creates a finding for a waiting branch, which is only in doubt while it is recent. */
    static Finding waiting(Rule rule, BranchName name, @Nullable String database, Duration age, Words words) {
        Severity severity = age.compareTo(LONG) < 0 ? Severity.IN_DOUBT : Severity.WARNING;
        return new Finding(severity, subject(rule, name, database), age, words);
    }

    static Finding ofDatabase(Severity severity, Rule rule, String database, Words words) {
        return new Finding(severity, new Subject(rule, database, null, null, null), null, words);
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
        return words.text();
    }

    public String next() {
        return words.next();
    }

    /**
     * The description of a finding.
     *
     * @param text sentences that describe the observation
     * @param next sentences that describe the next step; empty if there is none
     * @param command the command of this jar to run; empty if none is needed
     * @param cause equal for all findings with a common cause, such as a participant's error; may be empty
     */
    public record Words(String text, String next, List<String> command, String cause) {

        /** A placeholder that the user must replace in a copied command; it is rejected if unchanged. */
        public static final String REASON = "SAY WHAT YOU SAW";

        public Words {
            command = List.copyOf(command);
        }

        Words(String text, String next) {
            this(text, next, List.of(), "");
        }

        Words then(String... words) {
            return new Words(text, next, List.of(words), cause);
        }

        Words because(@Nullable String reason) {
            return new Words(text, next, command, reason == null ? "" : reason);
        }
    }
}
