package dev.concordat.protocol.internal.settings;

/**
 * A configuration key that does not do what the user probably meant. Never contains a secret.
 *
 * @param key as it was written
 * @param problem a clause without a full stop
 * @param remedy a sentence without a full stop
 */
public record SettingFinding(String key, String problem, String remedy, Severity severity) {

    /** What the process does about a finding. */
    public enum Severity {
        WARNING,
        /** The process must not start. */
        FATAL;

        public static Severity fatalIf(boolean fatal) {
            return fatal ? FATAL : WARNING;
        }
    }

    public boolean fatal() {
        return severity == Severity.FATAL;
    }
}
