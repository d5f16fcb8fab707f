package dev.concordat.coordinator.cli.audit.judgement;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that was found.
 *
 * @param subject what it is about
 * @param age how long it has stood; null where that says nothing
 */
public record Finding(
        Severity severity, Subject subject, @Nullable Duration age, Words words) {

    /** From here on what waits is a warning. */
    public static final Duration LONG = Duration.ofSeconds(60);

    /**
     * What a finding is about; two looks that find the same have equal ones.
     *
     * @param database null if it is about none or about several
     * @param transaction null if it is about a database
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

    /** Of something that waits: young it is merely in doubt. */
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
     * What is said of it.
     *
     * @param text what was seen, in sentences
     * @param next what to do about it, in sentences; empty if nothing
     * @param command of this jar to type then; empty if it takes none
     * @param cause the same for all findings that one thing brought about, such as the error of a participant; may be empty
     */
    public record Words(String text, String next, List<String> command, String cause) {

        /** To be replaced by whoever copies a command; refused as it is. */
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
