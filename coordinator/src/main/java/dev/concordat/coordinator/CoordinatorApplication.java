package dev.concordat.coordinator;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LastResort;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;

/** Starts a coordinator node, or asks those that run if the first argument is a command. */
@SpringBootApplication(
        // Where components are; to look through the log's classes at each start would take as long as the rest of the
        // search.
        scanBasePackages = {
            "dev.concordat.coordinator.cluster",
            "dev.concordat.coordinator.config",
            "dev.concordat.coordinator.console",
            "dev.concordat.coordinator.deadline",
            "dev.concordat.coordinator.dispatch",
            "dev.concordat.coordinator.handbook",
            "dev.concordat.coordinator.history",
            "dev.concordat.coordinator.observability",
            "dev.concordat.coordinator.rest",
            "dev.concordat.coordinator.web"
        },
        // Nothing here is validated by annotations, and what would do it takes longest of all to be made.
        exclude = ValidationAutoConfiguration.class)
public class CoordinatorApplication {

    private static final int COULD_NOT_START = 1;
    private static final Set<String> INFORMATIONAL = Set.of("--help", "-h", "--version", "-version", "-V");

    /** Exit codes: 0 or 143 stopped in order, 1 could not start, 2 the log cannot be trusted (contract.md 5). Those of commands: {@link Shell}. */
    public static void main(String[] arguments) {
        UnsafeWarning.given();
        if (isCommand(arguments)) {
            System.exit(Shell.run(Arrays.asList(arguments), System.getenv(), System.out, System.err));
        }
        Arrays.stream(arguments)
                .filter(INFORMATIONAL::contains)
                .findFirst()
                .ifPresent(option -> System.exit(Shell.run(List.of(option), System.getenv(), System.out, System.err)));
        List<String> stray = strayWords(arguments);
        if (!stray.isEmpty()) {
            System.err.println(refusal(stray));
            System.exit(COULD_NOT_START);
        }
        // On a thread of its own Spring Boot would make things that are not needed.
        System.setProperty("spring.backgroundpreinitializer.ignore", "true");
        haveTwoCarriers();
        EscapedKeyValues.install();
        Thread.setDefaultUncaughtExceptionHandler(new LastResort(Halt.process()));
        try {
            SpringApplication.run(CoordinatorApplication.class, ConfigLocations.withHints(arguments));
        } catch (RuntimeException reported) {
            // Said on stderr already; threads of a log that was opened must not keep the process.
            System.exit(COULD_NOT_START);
        }
    }

    /**
     * Virtual threads are not preempted, and Java has one carrier for each processor. With only one, a call that goes through the whole
     * state, as for a snapshot, would stop every commit until its end. Has to come before the first virtual thread.
     */
    private static void haveTwoCarriers() {
        if (Runtime.getRuntime().availableProcessors() == 1) {
            System.getProperties().putIfAbsent("jdk.virtualThreadScheduler.parallelism", "2");
        }
    }

    /** Well spelt or not. Asked here, so that a node loads nothing of the commands. */
    static boolean isCommand(String... arguments) {
        return arguments.length > 0
                && (INFORMATIONAL.contains(arguments[0]) || (!arguments[0].isEmpty() && !arguments[0].startsWith("-")));
    }

    /** A node takes options only: a command that is misspelt, or stands behind an option, must not start one. */
    static List<String> strayWords(String... arguments) {
        return Arrays.stream(arguments)
                .filter(word -> !word.isEmpty() && !word.startsWith("--"))
                .toList();
    }

    /** One paragraph; only the first word is repeated, and only if it is one. */
    static String refusal(List<String> stray) {
        String first = stray.getFirst();
        String word = first.matches("[A-Za-z0-9-]{1,32}") ? "'" + first + "' is" : "One of its arguments is";
        return "Concordat could not start. " + word + " no option, which begins with --. Write options as"
                + " --NAME=VALUE; a command, such as status or help, must be the first argument.";
    }
}
