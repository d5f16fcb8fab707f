package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import java.util.List;

/**
 * What to do next.
 *
 * @param text a sentence
 * @param command of this jar to type then; empty if it takes none
 */
record Next(String text, List<String> command) {

    Next {
        command = List.copyOf(command);
    }

    static Next of(String text, String... command) {
        return new Next(text, List.of(command));
    }

    String text(Invocation invocation) {
        return Paragraph.of(text, "  ") + (command.isEmpty() ? "" : "    " + invocation.of(command) + "\n");
    }

    /** All of them, under a heading. */
    static String texts(List<Next> steps, Invocation invocation) {
        StringBuilder text = new StringBuilder("\nNext:\n");
        steps.forEach(step -> text.append(step.text(invocation)));
        return text.toString();
    }
}
