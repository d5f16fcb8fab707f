package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.test.context.TestContextManager;
import org.springframework.util.ReflectionUtils;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/**
 * Tests the getting-started guide: compiles its bank, runs two instances and its test, and checks the documented output of its calls.
 * The test's own setup replaces the guide's Docker and Maven steps.
 */
@Tag("long")
class GettingStartedIT {

    private static final Page PAGE = Page.of("start/getting-started.md");

    /** South starts first and never calls North. */
    private static final String UNUSED_PORT = "0";

    private final SharedServers servers = SharedServers.shared();
    private final Path directory;

    GettingStartedIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void moneyArrivesInBothDatabasesOrInNone() throws Exception {
        try (URLClassLoader classes = createProject();
                ConfigurableApplicationContext south = bank("south", UNUSED_PORT, classes);
                ConfigurableApplicationContext north = bank("north", port(south), classes)) {
            List<String> blocks = PAGE.commands("4. Send money");
            assertThat(blocks).hasSize(2);
            assertThat(typed(blocks.getFirst(), north, south)).endsWith("70130");
            assertThat(typed(blocks.getLast(), north, south)).contains("500").endsWith("70130");

            String byCurl = PAGE.commands("5. A transfer by curl").getFirst()
                    + blocks.getFirst()
                            .lines()
                            .filter(line -> line.endsWith("/money"))
                            .collect(Collectors.joining("\n"));
            assertThat(typed(byCurl, north, south))
                    .contains("\"decision\":\"commit\"")
                    .endsWith("50150");
            assertThat(typed(byCurl.replace("20'", "500'"), north, south))
                    .contains("transaction-aborted")
                    .endsWith("50150");
        }
        assertThat(servers.prepared()).isEmpty();
    }

    @Test
    void testWithTheKitPasses() throws Exception {
        Files.write(
                Files.createDirectories(directory.resolve("config")).resolve("application.properties"),
                settings(servers.createDatabase("guide_kit")));
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader classes = createProject()) {
            compile("src/test/java/bank/BankTest.java");
            Thread.currentThread().setContextClassLoader(classes);
            runSpringTest(classes.loadClass("bank.BankTest"), "abortedTransferKeepsTheMoney");
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    /** Does what Spring's JUnit extension does, and closes the context. */
    private static void runSpringTest(Class<?> type, String name) throws Exception {
        TestContextManager manager = new TestContextManager(type);
        Object test = BeanUtils.instantiateClass(type);
        Method method = type.getDeclaredMethod(name);
        ReflectionUtils.makeAccessible(method);
        try {
            manager.beforeTestClass();
            manager.prepareTestInstance(test);
            manager.beforeTestMethod(test, method);
            manager.beforeTestExecution(test, method);
            ReflectionUtils.invokeMethod(method, test);
            manager.afterTestExecution(test, method, null);
            manager.afterTestMethod(test, method, null);
            manager.afterTestClass();
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }

    /** Creates the bank's classes, settings and secret. */
    private URLClassLoader createProject() throws IOException, InterruptedException {
        compile("src/main/java/bank/Bank.java");
        Files.writeString(directory.resolve("application.yaml"), PAGE.file("src/main/resources/application.yaml"));
        assertThat(run(PAGE.commands("3. A bank").getFirst().lines().findFirst().orElseThrow()))
                .isEmpty();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }

    private void compile(String file) throws IOException {
        Examples.compile(Files.writeString(directory.resolve(Path.of(file).getFileName()), PAGE.file(file)), directory);
    }

    /** Selects the database, and the file with the secret, which is not in this JVM's working directory. */
    private List<String> settings(Database database) {
        return List.of(
                "spring.config.import="
                        + directory.resolve("application.properties").toUri(),
                "spring.datasource.url=" + database.url(),
                "spring.datasource.username=" + database.user(),
                "spring.datasource.password=" + database.password());
    }

    /** Starts a bank as the guide does, except for the addresses. */
    private ConfigurableApplicationContext bank(String name, String otherPort, ClassLoader classes)
            throws ClassNotFoundException {
        Stream<String> arguments = Stream.concat(
                settings(servers.createDatabase("guide_" + name)).stream(),
                Stream.of(
                        "spring.application.name=" + name,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "bank.other=http://127.0.0.1:" + otherPort,
                        "concordat.coordinator.urls=" + servers.coordinator()));
        return new SpringApplicationBuilder(classes.loadClass("bank.Bank"))
                .resourceLoader(new DefaultResourceLoader(classes))
                .run(arguments.map("--"::concat).toArray(String[]::new));
    }

    /** Runs the commands with this test's addresses, and returns their output. */
    private String typed(String commands, ConfigurableApplicationContext north, ConfigurableApplicationContext south)
            throws IOException, InterruptedException {
        return run(commands.replace(":9001/", ":" + port(north) + "/")
                .replace(":9002/", ":" + port(south) + "/")
                .replace("http://127.0.0.1:8700", servers.coordinator().toString()));
    }

    private String run(String commands) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("bash", "-c", commands)
                .directory(directory.toFile())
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
        String jars = Examples.CLASS_PATH
                .replace("participant-starter/target/classes", "/concordat-spring-boot-starter-")
                .replace("participant-starter/test/target/classes", "/concordat-test-");
        assertThat(IntStream.range(0, dependencies.getLength())
                        .mapToObj(i -> (Element) dependencies.item(i))
                        .map(dependency -> dependency
                                .getElementsByTagName("artifactId")
                                .item(0)
                                .getTextContent()))
                .allSatisfy(artifact -> assertThat(jars).contains("/" + artifact + "-"));
    }
}
