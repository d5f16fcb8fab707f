package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.Audit;
import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.coordinator.cli.client.Target;
import dev.concordat.coordinator.cli.client.Targets;
import dev.concordat.protocol.internal.BuildVersion;
import dev.concordat.protocol.internal.TypedText;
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

    private static final int REFUSED = 1;
    private static final int WIDTH = 110;
    private static final String HELP = "--help";
    private static final Set<String> WANTS_HELP = Set.of("help", HELP, "-h");
    private static final Set<String> WANTS_VERSION = Set.of("version", "--version", "-version", "-V");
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
        List<String> words = new ArrayList<>(arguments);
        if (WANTS_VERSION.contains(words.getFirst())) {
            out.println("Concordat coordinator " + BuildVersion.current());
            return 0;
        }
        if (words.size() > 1 && WANTS_HELP.contains(words.getFirst())) {
            words = new ArrayList<>(List.of(words.get(1), HELP));
        }
        if (AUDIT_COMMANDS.contains(words.getFirst()) && words.stream().anyMatch(WANTS_HELP::contains)) {
            Objects.requireNonNull(line(new Common()).getSubcommands().get(words.getFirst()))
                    .usage(out, Ansi.OFF);
            return 0;
        }
        if (words.getFirst().equals(Audit.COMMAND)) {
            return Audit.run(words.subList(1, words.size()), environment, out, err);
        }
        if (words.getFirst().equals(Audit.LOST)) {
            return Audit.lost(words.subList(1, words.size()), environment, out, err);
        }
        if (words.getFirst().equals(Audit.DRAINED)) {
            return Audit.drained(words.subList(1, words.size()), environment, out, err);
        }
        Common common = new Common();
        CommandLine line = line(common);
        if (WANTS_HELP.contains(words.getFirst())) {
            line.usage(out, Ansi.OFF);
            return 0;
        }
        String name = "";
        try {
            ParseResult parsed = line.parseArgs(words.toArray(String[]::new)).subcommand();
            CommandLine command = parsed.commandSpec().commandLine();
            name = command.getCommandName();
            if (common.help) {
                command.usage(out, Ansi.OFF);
                return 0;
            }
            return run((ShellCommand) command.getCommand(), common, Secrets.of(environment, common.tokenFile), out, err)
                    .exitCode();
        } catch (ParameterException malformed) {
            err.println(Refusals.of(malformed));
            return REFUSED;
        } catch (ClientFailure failure) {
            err.println(name + ": " + failure.getMessage());
            return REFUSED;
        } catch (RuntimeException unforeseen) {
            // Its message may contain secrets, so it is not printed.
            err.println(name + ": Unexpected error (" + unforeseen.getClass().getName()
                    + "), which is a bug to report. Use the jar of the same version as the coordinators.");
            return REFUSED;
        }
    }

    private static CommandLine line(Common common) {
        CommandLine line = new CommandLine(new Root());
        for (ShellCommand command : List.of(
                new StatusCommand(),
                new ListCommand(),
                new ShowCommand(),
                new RetryCommand(),
                new AbortCommand(),
                new ResolveCommand(),
                new LocksCommand(),
                new ClusterCommand(),
                new DoctorCommand(),
                new BackupCommand(),
                new UnpackCommand())) {
            CommandLine sub = new CommandLine(command);
            sub.addMixin("common", common);
            line.addSubcommand(sub);
        }
        Audit.commands().forEach(line::addSubcommand);
        return line.registerConverter(Path.class, text -> Path.of(TypedText.path(text)))
                .setExpandAtFiles(false)
                .setUsageHelpWidth(WIDTH);
    }

    private static Verdict run(ShellCommand command, Common common, Secrets secrets, PrintStream out, PrintStream err) {
        List<Target> given = Targets.parse(common.coordinators);
        List<URI> named = Targets.urls(given);
        if (secrets.token() != null) {
            CoordinatorUrls.inTheOpen(named).forEach(url -> err.println("the token goes to " + url + " unencrypted"));
        }
        Function<List<URI>, Session> session = urls -> new Session(
                new Coordinators(
                        urls.isEmpty() ? CoordinatorUrls.parse(List.of(Common.DEFAULT_COORDINATOR)) : urls,
                        secrets.token()),
                Invocation.here(urls),
                common.json,
                InstantSource.system(),
                out,
                err);
        List<Target> targets = Targets.group(given, secrets.token());
        if (targets.size() < 2) {
            return command.run(session.apply(named));
        }
        Map<String, Session> sessions = new LinkedHashMap<>();
        targets.forEach(target -> sessions.put(target.label(), session.apply(target.urls())));
        return command.run(new Sessions(sessions, session.apply(named)));
    }
}
