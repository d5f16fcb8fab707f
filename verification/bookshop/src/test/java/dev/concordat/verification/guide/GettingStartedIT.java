package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/**
 * Tests the getting-started guide: compiles its bank, runs two instances and checks the documented output of its calls.
 * The test's own setup replaces the guide's Docker and Maven steps.
 */
@Tag("long")
class GettingStartedIT {

    private static final Page PAGE = Page.of("start/getting-started.md");

    /** South starts first and never calls North. */
    private static final String UNUSED_PORT = "0";

    @TempDir
    private Path directory;

    @Test
    void moneyArrivesInBothDatabasesOrInNone() throws Exception {
        Path source = Files.writeString(directory.resolve("Bank.java"), PAGE.file("src/main/java/bank/Bank.java"));
        Path settings = Files.writeString(
                directory.resolve("application.yaml"), PAGE.file("src/main/resources/application.yaml"));
        Examples.compile(source, directory);

        SharedServers sharedServers = SharedServers.shared();
        try (URLClassLoader classes = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext south = bank("south", UNUSED_PORT, classes, settings, sharedServers);
                ConfigurableApplicationContext north = bank("north", port(south), classes, settings, sharedServers)) {
            List<String> blocks = PAGE.commands("4. Send money");
            assertThat(blocks).hasSize(2);
            assertThat(typed(blocks.getFirst(), north, south)).endsWith("70130");
            assertThat(typed(blocks.getLast(), north, south)).contains("500").endsWith("70130");
        }
        assertThat(sharedServers.prepared()).isEmpty();
    }

    /** Starts a bank as the guide does, except for the addresses. */
    private static ConfigurableApplicationContext bank(
            String name, String otherPort, ClassLoader classes, Path settings, SharedServers sharedServers)
            throws ClassNotFoundException {
        Database database = sharedServers.createDatabase("guide_" + name);
        return new SpringApplicationBuilder(classes.loadClass("bank.Bank"))
                .resourceLoader(new DefaultResourceLoader(classes))
                .run(
                        "--spring.config.location=classpath:/application.properties," + settings.toUri(),
                        "--spring.application.name=" + name,
                        "--server.port=0",
                        "--bank.other=http://127.0.0.1:" + otherPort,
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--concordat.coordinator.urls=" + sharedServers.coordinator());
    }

    /** Runs the commands and returns their output. */
    private static String typed(
            String commands, ConfigurableApplicationContext north, ConfigurableApplicationContext south)
            throws IOException, InterruptedException {
        String here = commands.replace(":9001", ":" + port(north)).replace(":9002", ":" + port(south));
        Process shell = new ProcessBuilder("bash", "-c", here)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).isZero();
        return output;
    }

    private static String port(ConfigurableApplicationContext bank) {
        return bank.getEnvironment().getRequiredProperty("local.server.port");
    }

    /** The guide's dependencies must be those with which this test compiles and runs the bank. */
    @Test
    void guidePomMatchesTheTestedDependencies() throws Exception {
        Document pom = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(PAGE.file("pom.xml"))));
        assertThat(pom.getElementsByTagName("version").item(0).getTextContent())
                .isEqualTo(SpringBootVersion.getVersion());

        NodeList dependencies = pom.getElementsByTagName("dependency");
        assertThat(dependencies.getLength()).isPositive();
        String jars =
                Examples.CLASS_PATH.replace("participant-starter/target/classes", "/concordat-spring-boot-starter-");
        assertThat(IntStream.range(0, dependencies.getLength())
                        .mapToObj(i -> (Element) dependencies.item(i))
                        .map(dependency -> dependency
                                .getElementsByTagName("artifactId")
                                .item(0)
                                .getTextContent()))
                .allSatisfy(artifact -> assertThat(jars).contains("/" + artifact + "-"));
    }
}
