package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.aot.Unpack;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Paragraph;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Unpacks the jar before a node is started. It is the only command that does not contact the cluster. */
@Command(
        name = Unpack.COMMAND,
        description = {
            "install this jar so that nodes start in half the time",
            "Runs a short training run on a temporary node and writes an AOT cache. Nothing outside"
                    + " the directory changes."
        })
final class UnpackCommand implements ShellCommand {

    @Option(names = "--to", required = true, paramLabel = "DIRECTORY", description = "a new directory")
    private Path to = Path.of("");

    @Option(names = "--demo", description = "for short runs: no C2 compiler, so no warm-up but less throughput")
    private boolean demo;

    /** The JSON output. */
    record Document(String start) {}

    @Override
    public Verdict run(Session session) {
        Document document = new Document(Unpack.into(to, demo, session.err()));
        session.print(
                document,
                () -> Paragraph.of("Start a node by:  java " + document.start() + " --concordat.node-id=…", ""));
        return Verdict.CLEAN;
    }
}
