package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.jboss.byteman.agent.Main;

/** The Byteman agent with the crash rules, attached to a stack's processes through an environment variable. */
final class Agent {

    private final Path rules;
    private final Path helpers;
    private final Path byteman;

    private Agent(Path rules, Path helpers, Path byteman) {
        this.rules = rules;
        this.helpers = helpers;
        this.byteman = byteman;
    }

    /** Writes the rule script and the helper jar into the given directory. */
    static Agent in(Path directory, List<String> rules) {
        try {
            Path script = Files.writeString(directory.resolve("points.btm"), String.join("\n", rules));
            Path helpers = directory.resolve("helpers.jar");
            try (OutputStream file = Files.newOutputStream(helpers);
                    JarOutputStream jar = new JarOutputStream(file)) {
                add(jar, CrashPointHelper.class);
                add(jar, CrashPointHelper.Action.class);
            }
            return new Agent(
                    script,
                    helpers,
                    Path.of(Main.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .getPath()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void add(JarOutputStream jar, Class<?> type) throws IOException {
        String name = type.getName().replace('.', '/') + ".class";
        jar.putNextEntry(new JarEntry(name));
        try (InputStream code = type.getClassLoader().getResourceAsStream(name)) {
            if (code == null) {
                throw new IllegalStateException(name + " is not on the class path");
            }
            code.transferTo(jar);
        }
        jar.closeEntry();
    }

    /** Returns the command prefix that attaches the agent and sets the directory of its control files. */
    List<String> prefix(Path orders) {
        // The usual -javaagent also adds a module, so that the JVM would ignore its AOT cache.
        // Cached classes are retransformed, which can break a record (NoSuchFieldError), so put rules into other
        // classes.
        return List.of(
                "env",
                "JAVA_TOOL_OPTIONS=-D%s=%s -agentlib:instrument=%s=script:%s,sys:%s"
                        .formatted(CrashPointHelper.DIRECTORY, orders, byteman, rules, helpers));
    }
}
