package dev.concordat.coordinator.cli.audit.rules;

import java.util.List;

/** The overall result of the audit. */
public enum Verdict {
    /** Nothing is wrong, and any in-doubt branches are recent. */
    CLEAN(0, "Nothing is wrong"),
    /** Something needs attention. */
    WARNINGS(4, "Needs attention"),
    /** A guarantee is violated. */
    VIOLATIONS(3, "Something is broken");

    private final int exitCode;
    private final String summary;

    Verdict(int exitCode, String summary) {
        this.exitCode = exitCode;
        this.summary = summary;
    }

    /** Returns the sentence for reports, without a full stop. */
    public String summary() {
        return summary;
    }

    /** Returns the process exit code. */
    public int exitCode() {
        return exitCode;
    }

    /** Returns the verdict for the worst finding. */
    public static Verdict of(List<Finding> findings) {
        return worst(findings.stream().map(Finding::severity).toList());
    }

    /** Returns the verdict for the worst severity. */
    public static Verdict worst(List<Severity> severities) {
        return severities.stream()
                .map(severity -> switch (severity) {
                    case NOTE, IN_DOUBT -> CLEAN;
                    case WARNING -> WARNINGS;
                    case VIOLATION -> VIOLATIONS;
                })
                .max(Enum::compareTo)
                .orElse(CLEAN);
    }
}
