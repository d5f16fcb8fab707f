package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.coordinator.cli.client.Secrets;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Formats a one-line error for invalid arguments, without repeating anything that may be a secret. */
final class UsageErrors {

    private UsageErrors() {}

    static String format(ParameterException malformed) {
        String name = malformed.getCommandLine().getCommandName();
        boolean isRoot = malformed.getCommandLine().getParent() == null;
        String help =
                "java -jar concordat-coordinator.jar " + (isRoot ? "help" : name + " --help") + " lists the options.";
        return Printable.of((isRoot ? "" : name + ": ") + reason(malformed, isRoot) + " " + help);
    }

    private static String reason(ParameterException malformed, boolean isRoot) {
        return switch (malformed) {
            case UnmatchedArgumentException unmatched -> unknown(unmatched, isRoot);
            case MissingParameterException missing ->
                missing.getMissing().stream()
                                .map(argument -> argument.isOption()
                                        ? ((picocli.CommandLine.Model.OptionSpec) argument).longestName() + "="
                                                + argument.paramLabel()
                                        : argument.paramLabel())
                                .collect(Collectors.joining(", "))
                        + " is missing.";
            default -> "An argument is not valid.";
        };
    }

    private static String unknown(UnmatchedArgumentException unmatched, boolean isRoot) {
        String argument = unmatched.getUnmatched().getFirst().replaceAll("(?s)=.*", "");
        if (argument.matches("--(password|token)")) {
            return "Secrets come from the environment, as " + Secrets.TOKEN + ", or by --token-file=FILE.";
        }
        String shown = argument.matches("[A-Za-z0-9-]{1,32}") ? " " + argument : " like that";
        List<String> suggestions = unmatched.getSuggestions();
        String hint = suggestions.isEmpty() ? "" : " Did you mean " + suggestions.getFirst() + "?";
        return "There is no " + (isRoot ? "command" : "argument") + shown + "." + hint;
    }
}
