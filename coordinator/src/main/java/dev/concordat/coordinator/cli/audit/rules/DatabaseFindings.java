package dev.concordat.coordinator.cli.audit.rules;

import java.util.function.Consumer;

/** Reports the findings that concern a whole database or its server. */
record DatabaseFindings(String database, Consumer<Finding> sink) {

    void add(Severity severity, Rule rule, String text, String next) {
        Finding.Subject subject = new Finding.Subject(rule, database, null, null, null);
        sink.accept(new Finding(severity, subject, null, new Finding.Description(text, next)));
    }

    void warn(Rule rule, String text, String next) {
        add(Severity.WARNING, rule, text, next);
    }
}
