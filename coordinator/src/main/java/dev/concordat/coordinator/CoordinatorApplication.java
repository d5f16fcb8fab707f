package dev.concordat.coordinator;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.log.FatalErrorHandler;
import dev.concordat.coordinator.log.ProcessHalt;
import dev.concordat.coordinator.log.SerialFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;

/** Starts a coordinator node or, if the first argument is a command, runs that command against the running nodes. */
@SpringBootApplication(
        // Only the packages that have components: scanning the log's classes would double the scan time of each start.
        scanBasePackages = {
            "dev.concordat.coordinator.action",
            "dev.concordat.coordinator.cluster",
            "dev.concordat.coordinator.config",
            "dev.concordat.coordinator.console",
            "dev.concordat.coordinator.cut",
            "dev.concordat.coordinator.deadline",
            "dev.concordat.coordinator.deadlock",
            "dev.concordat.coordinator.dispatch",
            "dev.concordat.coordinator.docs",
            "dev.concordat.coordinator.heartbeat",
            "dev.concordat.coordinator.history",
            "dev.concordat.coordinator.listeners",
            "dev.concordat.coordinator.lra",
            "dev.concordat.coordinator.observability",
            "dev.concordat.coordinator.rest",
            "dev.concordat.coordinator.web"
        },
        // Nothing here uses Bean Validation, and the validator is the slowest bean to create.
        exclude = ValidationAutoConfiguration.class,
        // Nor does anything use Spring Boot's HTTP clients, scheduler or Jackson 2.
        excludeName = {
            "org.springframework.boot.actuate.autoconfigure.endpoint.jackson.Jackson2EndpointAutoConfiguration",
            "org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration",
            "org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration",
            "org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration",
            "org.springframework.boot.http.client.autoconfigure.metrics.HttpClientMetricsAutoConfiguration",
            "org.springframework.boot.http.client.autoconfigure.service.HttpServiceClientPropertiesAutoConfiguration",
            "org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration",
            "org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration",
            "org.springframework.boot.restclient.autoconfigure.RestClientObservationAutoConfiguration",
            "org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration",
            "org.springframework.boot.restclient.autoconfigure.RestTemplateObservationAutoConfiguration"
        })
// Spring Boot scans this package for Jackson mixins. The default would read every class of the coordinator.
@AutoConfigurationPackage(basePackages = "dev.concordat.coordinator.config")
public class CoordinatorApplication {

    private static final int EXIT_START_FAILED = 1;
    private static final Set<String> INFO_OPTIONS = Set.of("--help", "-h", "--version", "-version", "-V");

    /**
     * Runs a node or a command. A node exits with 0 or 143 after a graceful shutdown, 1 if it could not start, and 2 if
     * its log cannot be trusted (contract.md 5). See {@link Shell} for the exit codes of commands.
     */
    public static void main(String[] arguments) {
        UnsafeWarning.suppress();
        if (isCommand(arguments)) {
            // The driver logs even expected errors, which would mix with the audit's report on standard output.
            System.setProperty("mariadb.logging.disable", "true");
            System.exit(Shell.run(Arrays.asList(arguments), System.getenv(), System.out, System.err));
        }
        Arrays.stream(arguments)
                .filter(INFO_OPTIONS::contains)
                .findFirst()
                .ifPresent(option -> System.exit(Shell.run(List.of(option), System.getenv(), System.out, System.err)));
        List<String> nonOptions = nonOptionArguments(arguments);
        if (!nonOptions.isEmpty()) {
            System.err.println(errorMessage(nonOptions));
            System.exit(EXIT_START_FAILED);
        }
        unsupportedSystem(System.getProperty("os.name", "")).ifPresent(message -> {
            System.err.println(message);
            System.exit(EXIT_START_FAILED);
        });
        CompilerDirectives.install();
        // Spring Boot's background preinitializer would create objects that are not needed.
        System.setProperty("spring.backgroundpreinitializer.ignore", "true");
        ensureTwoCarrierThreads();
        EscapedKeyValues.install();
        SerialFilter.install();
        DnsCache.shorten();
        ProcessHalt halt = new ProcessHalt();
        Thread.setDefaultUncaughtExceptionHandler(new FatalErrorHandler(halt));
        try {
            SpringApplication application = new SpringApplication(CoordinatorApplication.class);
            application.addInitializers(context -> context.getBeanFactory().registerSingleton("halt", halt));
            application.run(ConfigLocations.withHints(arguments));
        } catch (RuntimeException reported) {
            // Already reported on stderr. Exit, so that the threads of an opened log do not keep the process alive.
            System.exit(EXIT_START_FAILED);
        }
    }

    /** Returns why a node cannot run on this operating system, if it cannot. The commands run everywhere. */
    static Optional<String> unsupportedSystem(String name) {
        return name.startsWith("Windows")
                ? Optional.of(
                        "Concordat could not start. A coordinator does not run on Windows, where Java cannot sync a"
                                + " directory to disk, so a crash could lose decisions. Run it in WSL 2, or as a container with"
                                + " docker-compose.dev.yml. Your services can stay on Windows.")
                : Optional.empty();
    }

    /**
     * Ensures two carrier threads on a machine with one CPU. Virtual threads are not preempted, so with a single
     * carrier a call that traverses the whole state, as for a snapshot, would block every commit until it ends. Must be
     * called before the first virtual thread is created.
     */
    private static void ensureTwoCarrierThreads() {
        if (Runtime.getRuntime().availableProcessors() == 1) {
            System.getProperties().putIfAbsent("jdk.virtualThreadScheduler.parallelism", "2");
        }
    }

    /**
     * Whether the first argument is a command, even a misspelled one. Checked here so that a node loads no CLI classes.
     */
    static boolean isCommand(String... arguments) {
        return arguments.length > 0
                && (INFO_OPTIONS.contains(arguments[0]) || (!arguments[0].isEmpty() && !arguments[0].startsWith("-")));
    }

    /**
     * Returns the arguments that are not options. A node accepts only options: a command that is misspelled or follows
     * an option must not start one.
     */
    static List<String> nonOptionArguments(String... arguments) {
        return Arrays.stream(arguments)
                .filter(argument -> !argument.isEmpty() && !argument.startsWith("--"))
                .toList();
    }

    /**
     * Builds a one-paragraph error message. It quotes only the first stray argument, and only if that is a plain word.
     */
    static String errorMessage(List<String> nonOptions) {
        String first = nonOptions.getFirst();
        String subject = first.matches("[A-Za-z0-9-]{1,32}") ? "'" + first + "' is" : "One of its arguments is";
        return "Concordat could not start. " + subject + " no option, which begins with --. Write options as"
                + " --NAME=VALUE; a command, such as status or help, must be the first argument.";
    }
}
