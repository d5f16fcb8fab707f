package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import java.util.List;

/**
 * A suggested next step for the operator.
 *
 * @param text a sentence
 * @param command the command of this jar to run; empty if none is needed
 */
record NextStep(String text, List<String> command) {

    NextStep {
        command = List.copyOf(command);
    }

    static NextStep of(String text, String... command) {
        return new NextStep(text, List.of(command));
    }

    String text(Invocation invocation) {
        return Paragraph.of(text, "  ") + (command.isEmpty() ? "" : "    " + invocation.commandLine(command) + "\n");
    }

    /** Formats the steps under a heading. */
    static String formatAll(List<NextStep> steps, Invocation invocation) {
        StringBuilder text = new StringBuilder("\nNext:\n");
        steps.forEach(step -> text.append(step.text(invocation)));
        return text.toString();
    }
}
