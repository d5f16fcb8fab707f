package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.Audit;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.ClusterTarget;
import dev.concordat.coordinator.cli.client.ClusterTargets;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.internal.BuildVersion;
import dev.concordat.protocol.internal.UserInput;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Parses the command line and runs the selected command. */
public final class Shell {

    private static final int EXIT_FAILED = 1;
    private static final int WIDTH = 110;
    private static final String HELP = "--help";
    private static final Set<String> HELP_ARGUMENTS = Set.of("help", HELP, "-h");
    private static final Set<String> VERSION_ARGUMENTS = Set.of("version", "--version", "-version", "-V");
    private static final Set<String> AUDIT_COMMANDS = Set.of(Audit.COMMAND, Audit.LOST, Audit.DRAINED);

    private Shell() {}

    @Command(
            name = "java -jar concordat-coordinator.jar",
            synopsisSubcommandLabel = "COMMAND",
            description = {"%nWithout a command it starts a coordinator node. With one it queries running nodes:%n"},
            commandListHeading = "%n",
            footer = {
                "",
                "COMMAND --help lists the options of a command, --version prints the version. In an"
                        + " incident, run status first.",
                "",
                "environment: CONCORDAT_TOKEN, if the coordinators require a token and --token-file is not"
                        + " given; abort, retry, resolve and backup require an operator's token",
                "exit code: 0 nothing is wrong, 3 something is broken, 4 needs attention, 1 the request"
                        + " failed or was rejected"
            })
    private static final class Root {}

    /**
     * Runs a command.
     *
     * @param arguments the command's name, followed by its arguments
     * @return exit code: 0 nothing is wrong, 3 something is broken, 4 needs attention, 1 the request failed or was
     *     rejected
     */
    public static int run(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        List<String> args = new ArrayList<>(arguments);
        if (VERSION_ARGUMENTS.contains(args.getFirst())) {
            out.println("Concordat coordinator " + BuildVersion.current());
            return 0;
        }
        if (args.size() > 1 && HELP_ARGUMENTS.contains(args.getFirst())) {
            args = new ArrayList<>(List.of(args.get(1), HELP));
        }
        if (AUDIT_COMMANDS.contains(args.getFirst()) && args.stream().anyMatch(HELP_ARGUMENTS::contains)) {
            Objects.requireNonNull(
                            commandLine(new CommonOptions()).getSubcommands().get(args.getFirst()))
                    .usage(out, Ansi.OFF);
            return 0;
        }
        if (AUDIT_COMMANDS.contains(args.getFirst())) {
            return Audit.run(args.getFirst(), args.subList(1, args.size()), environment, out, err);
        }
        CommonOptions commonOptions = new CommonOptions();
        CommandLine commandLine = commandLine(commonOptions);
        if (HELP_ARGUMENTS.contains(args.getFirst())) {
            commandLine.usage(out, Ansi.OFF);
            return 0;
        }
        String name = "";
        try {
            ParseResult parsed =
                    commandLine.parseArgs(args.toArray(String[]::new)).subcommand();
            CommandLine command = parsed.commandSpec().commandLine();
            name = command.getCommandName();
            if (commonOptions.help) {
                command.usage(out, Ansi.OFF);
                return 0;
            }
            return run(
                            (ShellCommand) command.getCommand(),
                            commonOptions,
                            Secrets.of(environment, commonOptions.tokenFile),
                            out,
                            err)
                    .exitCode();
        } catch (ParameterException malformed) {
            err.println(UsageErrors.format(malformed));
            return EXIT_FAILED;
        } catch (ClientFailure failure) {
            err.println(name + ": " + failure.getMessage());
            return EXIT_FAILED;
        } catch (RuntimeException unexpected) {
            // Its message may contain secrets, so it is not printed.
            err.println(name + ": Unexpected error (" + unexpected.getClass().getName()
                    + "), which is a bug to report. Use the jar of the same version as the coordinators.");
            return EXIT_FAILED;
        }
    }

    private static CommandLine commandLine(CommonOptions commonOptions) {
        CommandLine commandLine = new CommandLine(new Root());
        for (ShellCommand command : List.of(
                new StatusCommand(),
                new ListCommand(),
                new ShowCommand(),
                new RetryCommand(),
                new AbortCommand(),
                new ResolveCommand(),
                new LocksCommand(),
                new ActionsCommand(),
                new ClusterCommand(),
                new DoctorCommand(),
                new BackupCommand(),
                new CutCommand(),
                new UnpackCommand())) {
            CommandLine sub = new CommandLine(command);
            sub.addMixin("common", commonOptions);
            commandLine.addSubcommand(sub);
        }
        Audit.commands().forEach(commandLine::addSubcommand);
        return commandLine
                .registerConverter(Path.class, text -> Path.of(UserInput.path(text)))
                .setExpandAtFiles(false)
                .setUsageHelpWidth(WIDTH);
    }

    private static Verdict run(
            ShellCommand command, CommonOptions commonOptions, Secrets secrets, PrintStream out, PrintStream err) {
        List<ClusterTarget> configured = ClusterTargets.parse(commonOptions.coordinators);
        List<URI> allUrls = ClusterTargets.urls(configured);
        secrets.warnIfUnencrypted(allUrls, err);
        Function<List<URI>, Session> sessionFactory = urls -> new Session(
                new ClusterClient(
                        urls.isEmpty() ? CoordinatorUrls.parse(CommonOptions.DEFAULT_COORDINATOR) : urls,
                        secrets.token()),
                Invocation.current(urls),
                commonOptions.json,
                InstantSource.system(),
                out,
                err);
        List<ClusterTarget> targets = ClusterTargets.group(configured, secrets.token());
        if (targets.size() < 2) {
            return command.run(sessionFactory.apply(allUrls));
        }
        Map<String, Session> sessions = new LinkedHashMap<>();
        targets.forEach(
                clusterTarget -> sessions.put(clusterTarget.label(), sessionFactory.apply(clusterTarget.urls())));
        return command.run(new Sessions(sessions, sessionFactory.apply(allUrls)));
    }
}
